using Actors.Sagas;

namespace Bank;

/// <summary>Moves money between two accounts. If the second one cannot take it, the first one gets it back.</summary>
[Saga("transfer")]
public sealed class Transfer : SagaDefinition<TransferInput>
{
    protected override void Build(SagaBuilder<TransferInput> saga) => saga
        .Compensatable("withdraw", step => step
            .Do<Account>(x => x.Input.From, x => new Withdraw(x.Input.Amount))
            .Undo<Account>(x => x.Input.From, x => new Deposit(x.Input.Amount)))
        .Pivot("deposit", step => step
            .Do<Account>(x => x.Input.To, x => new Deposit(x.Input.Amount)));
}

public sealed record TransferInput(string From, string To, decimal Amount) : ISagaInput<Transfer>;
