import os

import report
import torch
from transformers import Trainer, TrainerCallback, TrainingArguments
from transformers.trainer_utils import get_last_checkpoint


class Model(torch.nn.Linear):
    def forward(self, x, labels):
        return {"loss": (super().forward(x) - labels).square().mean()}


class Report(TrainerCallback):
    def on_step_begin(self, args, state, control, **_):
        report.step_begins(state.global_step)


torch.manual_seed(0)
x = torch.ones(8)
args = TrainingArguments(
    output_dir="out",
    num_train_epochs=report.STEPS,
    learning_rate=0.1,
    eval_strategy="epoch",
    save_strategy="epoch",
    save_total_limit=2,
    load_best_model_at_end=True,
    use_cpu=True,
    ddp_backend="gloo",
    disable_tqdm=True,
    report_to=[],
)
# The evaluation wants other labels, so an early model is the best.
trainer = Trainer(
    model=Model(8, 8),
    args=args,
    train_dataset=[{"x": x, "labels": 9 * x}] * 16,
    eval_dataset=[{"x": x, "labels": 2 * x}] * 16,
    callbacks=[Report()],
)
trainer.train(resume_from_checkpoint=get_last_checkpoint("out") if os.path.isdir("out") else None)
report.result(trainer.model.state_dict())
