using Orleans.Runtime.Services;
using Orleans.Services;

namespace Actors.Cluster;

/// <summary>Asks every silo for something that only its own memory has.</summary>
internal sealed class SiloCalls<TService>(IServiceProvider services, IClusterMembershipService membership, TimeProvider time)
    : GrainServiceClient<TService>(services)
    where TService : IGrainService
{
    // A silo that has just been lost answers much later, and lists are needed most at such a time.
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(1);

    /// <summary>Returns the answers of all silos that answer within a second.</summary>
    internal Task<SiloAnswers<T>> AskAsync<T>(Func<TService, Task<T>> ask, CancellationToken cancellationToken)
    {
        var silos = membership.CurrentSnapshot.Members.Values
            .Where(member => member.Status is SiloStatus.Active or SiloStatus.ShuttingDown)
            .Select(member => member.SiloAddress);
        return AskAsync(silos, ask, cancellationToken);
    }

    /// <summary>Returns the answers of those of the given silos that answer within a second.</summary>
    internal async Task<SiloAnswers<T>> AskAsync<T>(
        IEnumerable<SiloAddress> silos, Func<TService, Task<T>> ask, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(silos.Select(silo => AskAsync(GetGrainService(silo), ask, cancellationToken)));
        return new SiloAnswers<T>([.. answers.SelectMany(answer => answer)], answers.All(answer => answer.Length == 1));
    }

    private async Task<T[]> AskAsync<T>(TService silo, Func<TService, Task<T>> ask, CancellationToken cancellationToken)
    {
        try
        {
            return [await ask(silo).WaitAsync(AnswerMax, time, cancellationToken)];
        }
        catch (Exception exception) when (exception is TimeoutException or OrleansException)
        {
            return [];
        }
    }
}

/// <summary>The answers of the silos.</summary>
/// <param name="Answers">One answer for each silo that answered in time.</param>
/// <param name="IsComplete">Whether all of them did.</param>
internal sealed record SiloAnswers<T>(IReadOnlyList<T> Answers, bool IsComplete);
