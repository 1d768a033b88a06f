using Actors.Sagas;

namespace Actors.Manual.Tests.Sagas.Payments;

public interface ICredits
{
    Task AddAsync(string orderId, string customer, long credit, CancellationToken cancellationToken);
}

/// <summary>Keeps nothing, because the tests judge a payment by the provider's books.</summary>
public sealed class Credits : ICredits
{
    public Task AddAsync(string orderId, string customer, long credit, CancellationToken cancellationToken)
    {
        if (credit < 1) throw new StepRefusedException("invalid-amount", "Buy at least 1 cent.");

        return Task.CompletedTask;
    }
}
