//! Turns the actions on an earlier request into steps. A cluster cannot, because it does not remember requests.

use super::names::Name;
use super::requests::RequestRecord;
use super::run::Run;
use crate::sim::cluster::action::{Request, RequestChoice, RequestTarget};
use crate::sim::cluster::{ActionError, EarlierTry, Step};
use std::sync::Arc;

impl Run {
    pub(super) fn retry_step(
        &self,
        target: RequestTarget,
        choice: &RequestChoice,
    ) -> Result<Step, ActionError> {
        let record = self.request_to_retry(choice)?;
        // A peek is about the store of one server.
        let target = match (target, &record.what, record.node) {
            (RequestTarget::Leader, Request::Peek { .. }, Some(node)) => RequestTarget::Node(node),
            _ => target,
        };
        let earlier = EarlierTry { id: record.id, what: record.what.clone(), entry: record.entry };
        Ok(Step::Retry(target, Arc::new(earlier)))
    }

    pub(crate) fn request_to_retry(
        &self,
        choice: &RequestChoice,
    ) -> Result<&RequestRecord, ActionError> {
        let requests = self.requests();
        let newest_command = || requests.iter().rfind(|it| it.is_typed_command());
        let newest_other = || requests.iter().rfind(|it| !it.is_load());
        match self.chosen_request(
            choice,
            requests.last_in_doubt().or_else(newest_command).or_else(newest_other),
        ) {
            Err(ActionError::NoRequestYet) if requests.iter().len() > 0 => {
                Err(ActionError::OnlyLoad)
            }
            result => result,
        }
    }

    pub(super) fn drop_step(&self, choice: &RequestChoice) -> Result<Step, ActionError> {
        let record = self.chosen_request(choice, self.requests().iter().next_back())?;
        let request = record.id;
        match &record.outcome {
            _ if record.is_answer_lost => Err(ActionError::AnswerDropped(request)),
            None => Ok(Step::DropAnswer { request, is_answered: false }),
            Some(_) if record.has_answer_in_flight(self.view()) => {
                Ok(Step::DropAnswer { request, is_answered: true })
            }
            Some((outcome, _)) if outcome.is_sent() => Err(ActionError::AnswerArrived(request)),
            Some(_) => Err(ActionError::NoAnswer(request)),
        }
    }

    fn chosen_request<'a>(
        &'a self,
        choice: &RequestChoice,
        newest: Option<&'a RequestRecord>,
    ) -> Result<&'a RequestRecord, ActionError> {
        let id = match choice {
            RequestChoice::Newest => return newest.ok_or(ActionError::NoRequestYet),
            RequestChoice::Number(id) => Some(*id),
            RequestChoice::Named(name) => {
                Name::new(name).and_then(|name| self.observations().request(&name))
            }
        };
        id.and_then(|id| self.requests().get(id)).ok_or(ActionError::NoSuchRequest)
    }
}
