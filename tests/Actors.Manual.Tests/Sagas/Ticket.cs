using Actors.Sagas;

namespace Actors.Manual.Tests.Sagas;

public sealed record TicketInput(string Seat, string Card) : ISagaInput<Ticket>;

[Saga("ticket")]
public sealed class Ticket : SagaDefinition<TicketInput>
{
    protected override void Build(SagaBuilder<TicketInput> saga) => saga
        .Compensatable("seat", step => step
            .DoGrain<ISeatGrain>(x => x.Input.Seat, (seat, x, _) => seat.TakeAsync(x.Invocation))   // The grain's key, and the call.
            .UndoGrain<ISeatGrain>(x => x.Input.Seat, (seat, x, _) => seat.FreeAsync(x.Invocation)))
        .Pivot("charge", step => step
            .Do<IPayments>((payments, x, token) => payments.ChargeAsync(x.Input.Card, x.Invocation.IdempotencyKey, token))
            .KeyLifetime(TimeSpan.FromHours(24))
            .ConcurrencyMax(20));
}

public interface IPayments
{
    Task ChargeAsync(string card, string idempotencyKey, CancellationToken cancellationToken);
}

[Alias("manual.seat-grain")]
public interface ISeatGrain : IGrainWithStringKey
{
    [Alias("Take")]
    Task TakeAsync(StepInvocation call);

    [Alias("Free")]
    Task FreeAsync(StepInvocation call);
}

[GenerateSerializer, Alias("manual.seat")]
public sealed class Seat
{
    [Id(0)]
    public string? Holder { get; set; }

    [Id(1)]
    public HashSet<string> Ended { get; set; } = [];
}

public sealed class SeatGrain([PersistentState("seat", "actors")] IPersistentState<Seat> seat) : Grain, ISeatGrain
{
    public async Task TakeAsync(StepInvocation call)
    {
        var key = call.IdempotencyKey;
        var canTake = (seat.State.Holder ?? key) == key && !seat.State.Ended.Contains(key);
        if (canTake) seat.State.Holder = key;
        else if (call.IsRefusalFinal) seat.State.Ended.Add(key);

        await seat.WriteStateAsync();
        if (!canTake) throw new StepRefusedException("seat-taken", "The seat is taken.");
    }

    public Task FreeAsync(StepInvocation call)
    {
        if (seat.State.Holder == call.Undoes) seat.State.Holder = null;
        seat.State.Ended.Add(call.Undoes!);     // An attempt of the step can still be on its way.
        return seat.WriteStateAsync();
    }
}
