using System.Collections.Concurrent;
using Actors.Sagas;

namespace Actors.Manual.Tests.Sagas;

[Saga("trip")]
public sealed class Trip : SagaDefinition<TripInput>
{
    public static readonly StepResult<decimal> Quote = new("quote");
    public static readonly SagaSignal<Approval> Approved = new("approval");

    protected override void Build(SagaBuilder<TripInput> saga) => saga
        .Deadline(TimeSpan.FromDays(3))
        .Compensation("apologize", step => step
            .Undo<IAgency>((agency, x, token) => agency.NotifyAsync(x.Id, $"Cancelled: {x.Error?.Code}", token)))
        .Query(Quote, step => step
            .Do<IAgency>((agency, x, token) => agency.QuoteAsync(x.Input.City, token)))
        .Parallel("book", group => group
            .Compensatable("hotel", Book("hotel"))
            .Compensatable("flight", Book("flight")))
        .When("expensive", x => x.Result(Quote) > 1000,
            then => then.WaitFor(Approved, TimeSpan.FromDays(2)),
            otherwise => otherwise.Delay("cool-off", TimeSpan.FromHours(1)))
        .Pivot("confirm", step => step
            .Do<IAgency>((agency, x, token) => agency.NotifyAsync(x.Id, Confirmation(x), token)));

    private static Action<SagaStepBuilder<TripInput>> Book(string item) => step => step
        .Do<IAgency>((agency, x, token) => agency.BookAsync(x.Id, item, token))
        .Undo<IAgency>((agency, x, token) => agency.CancelAsync(x.Id, item, token));

    private static string Confirmation(SagaContext<TripInput> x)
        => x.HasResult(Approved) ? $"Approved by {x.Result(Approved).By}" : "Confirmed";
}

public sealed record TripInput(string City) : ISagaInput<Trip>;

public sealed record Approval(string By);

public interface IAgency
{
    Task<decimal> QuoteAsync(string city, CancellationToken cancellationToken);

    Task BookAsync(string trip, string item, CancellationToken cancellationToken);

    Task CancelAsync(string trip, string item, CancellationToken cancellationToken);

    Task NotifyAsync(string trip, string message, CancellationToken cancellationToken);
}

/// <summary>Only a trip to Tokyo is expensive.</summary>
internal sealed class Agency : IAgency
{
    internal ConcurrentDictionary<string, string> Bookings { get; } = new();

    internal ConcurrentDictionary<string, string> Messages { get; } = new();

    public Task<decimal> QuoteAsync(string city, CancellationToken cancellationToken) => Task.FromResult(city == "Tokyo" ? 2000m : 300m);

    public Task BookAsync(string trip, string item, CancellationToken cancellationToken)
        => Task.FromResult(Bookings.TryAdd($"{trip}/{item}", item));

    public Task CancelAsync(string trip, string item, CancellationToken cancellationToken)
        => Task.FromResult(Bookings.TryRemove($"{trip}/{item}", out _));

    public Task NotifyAsync(string trip, string message, CancellationToken cancellationToken)
        => Task.FromResult(Messages.TryAdd(trip, message));
}
