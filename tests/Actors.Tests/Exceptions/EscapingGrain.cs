namespace Actors.Tests.Exceptions;

[Alias("Actors.Tests.Exceptions.IEscapingGrain")]
public interface IEscapingGrain : IGrainWithStringKey
{
    [Alias("ThrowSample")]
    Task ThrowSampleAsync(string name);

    [Alias("Refuse")]
    Task RefuseAsync(ActorsErrorCode code);

    [Alias("AcquireTwice")]
    Task AcquireTwiceAsync();
}

/// <summary>An application's grain that catches nothing.</summary>
public sealed class EscapingGrain(ActorsClient actors) : Grain, IEscapingGrain
{
    public Task ThrowSampleAsync(string name) => throw ExceptionSamples.Create(name);

    public Task RefuseAsync(ActorsErrorCode code)
        => throw new ActorsException(new Refusal(code, "No.").With("retryAfterSeconds", 7), new ForeignException("No route."));

    public async Task AcquireTwiceAsync()
    {
        await using var first = await actors.Locks.AcquireAsync("export");
        await using var second = await actors.Locks.AcquireAsync("export", wait: TimeSpan.FromMilliseconds(1));
    }
}
