using System.Diagnostics.CodeAnalysis;

namespace Actors.Hosting;

/// <summary>A grain whose calls can wait.</summary>
internal interface IPolledGrain
{
    ActivationEnding Ending { get; }
}

/// <summary>
/// Ends the waiting calls of one grain when Orleans begins to deactivate it, as <see cref="SiloEnding"/> does for a whole silo. Orleans'
/// default directory deactivates grains of healthy silos whenever a silo leaves.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer and no handle.")]
internal sealed class ActivationEnding
{
    private readonly CancellationTokenSource _begun = new();

    /// <summary>Cancelled when waiting calls must end. A caller that retries reaches the next activation.</summary>
    internal CancellationToken Begun => _begun.Token;

    /// <summary>Orleans calls <c>OnDeactivateAsync</c> only after the last call has ended. It tells this observer at once.</summary>
    internal sealed class Observer : IActivationWorkingSetObserver
    {
        // Orleans holds the activation's lock, so the waits go on elsewhere.
        public void OnDeactivating(IActivationWorkingSetMember member)
            => _ = ((member as IGrainContext)?.GrainInstance as IPolledGrain)?.Ending._begun.CancelAsync();
    }
}
