using Actors.Storage;

namespace Actors.Entities;

/// <summary>What handlers can send to. Its implementation also knows sagas, which entities do not.</summary>
internal interface ISendTargets
{
    /// <summary>Returns the kind of record that a send goes to, and the name of its command.</summary>
    /// <exception cref="InvalidOperationException">The class is neither an entity nor a saga.</exception>
    (string Kind, string Command) AddressOf(HandlerSend send);

    /// <summary>Returns why this build could never deliver a send, or null.</summary>
    Refusal? Check(StoredSend send);

    /// <summary>For how long after an attempt the target recognizes a repeat.</summary>
    TimeSpan MemoryOf(StoredSend send);

    /// <summary>Makes one attempt. Returns null if the send has taken effect, now or earlier. Throws if the outcome is unknown.</summary>
    Task<Refusal?> SendAsync(RecordKey sender, StoredSend send, CancellationToken cancellationToken);
}
