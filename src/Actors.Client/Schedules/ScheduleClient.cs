using Actors.Calls;
using Actors.Records;

namespace Actors.Schedules;

/// <summary>Creates and shows schedules, and acts on them. Get it from <see cref="ActorsClient.Schedules"/>.</summary>
public sealed class ScheduleClient
{
    private readonly GrainCalls _calls;

    internal ScheduleClient(GrainCalls calls) => _calls = calls;

    /// <summary>
    /// Creates a schedule, or replaces it. A paused one stays paused. A repeat changes nothing. Its runs get the current
    /// <see cref="ActorsContext"/>, which replaces that of an earlier call.
    /// </summary>
    /// <remarks>
    /// If you replace a schedule, the latest occurrence that is already due still runs. If the target changes, a pending run is given up.
    /// </remarks>
    /// <param name="name">The schedule's name: 1 to 90 characters of a-z, 0-9 and '-', beginning with a letter.</param>
    /// <param name="schedule">What runs, and when.</param>
    /// <param name="cancellationToken">Stops waiting. The schedule may still be stored.</param>
    /// <exception cref="ActorsException">The schedule could never run, or the outcome is unknown; then repeat the call.</exception>
    public async Task<ScheduleDescription> PutAsync(string name, Schedule schedule, CancellationToken cancellationToken = default)
        => (await PutIfAsync(name, schedule, ifVersion: null, cancellationToken).ConfigureAwait(false)).Schedule;

    /// <summary>Returns a schedule with its next and last runs, or null if it does not exist.</summary>
    /// <exception cref="ActorsException">The name is invalid, or the service does not respond.</exception>
    public async Task<ScheduleDescription?> DescribeAsync(string name, CancellationToken cancellationToken = default)
    {
        var reply = await _calls.ReadAsync(Grain(name).DescribeAsync, cancellationToken).ConfigureAwait(false);
        return reply is ScheduleReply.Refused { Refusal.Code: ActorsErrorCode.NotFound } ? null : Accept(reply).Schedule;
    }

    /// <summary>Returns one page of schedules, ordered by name.</summary>
    /// <exception cref="ActorsException">The request is invalid, or the service does not respond.</exception>
    public async Task<Page<ScheduleDescription>> ListAsync(ListSchedules request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        var index = _calls.Grain<IScheduleIndexGrain>(GrainTypes.ScheduleIndex, "0");
        return await _calls.ListAsync(attempt => index.ListAsync(request, attempt), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Pauses or resumes a schedule, or runs it now.</summary>
    /// <returns>The schedule after the action.</returns>
    /// <exception cref="ActorsException">The action was refused, or its outcome is unknown; then repeat it with its request id.</exception>
    public async Task<ScheduleDescription> ActAsync(string name, ActOnSchedule action, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(action);
        var grain = Grain(name);
        var request = action with { RequestId = action.RequestId ?? RequestIds.New() };
        var reply = await _calls.InvokeAsync(attempt => grain.ActAsync(request, attempt), repeatable: true, cancellationToken)
            .ConfigureAwait(false);
        return Accept(reply).Schedule;
    }

    /// <summary>Deletes a schedule. The sagas that it has started continue.</summary>
    /// <returns>Whether there was one.</returns>
    /// <exception cref="ActorsException">The name is invalid, or the outcome is unknown; then repeat the call.</exception>
    public Task<bool> DeleteAsync(string name, CancellationToken cancellationToken = default)
        => _calls.InvokeAsync(Grain(name).DeleteAsync, repeatable: true, cancellationToken);

    internal async Task<ScheduleReply.Done> PutIfAsync(string name, Schedule schedule, long? ifVersion, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(schedule);
        var grain = Grain(name);
        return Accept(await _calls.InvokeAsync(SendAsync, repeatable: true, cancellationToken).ConfigureAwait(false));

        Task<ScheduleReply> SendAsync(CancellationToken attempt) => grain.PutAsync(schedule, ifVersion, attempt);
    }

    private static ScheduleReply.Done Accept(ScheduleReply reply)
        => reply is ScheduleReply.Refused refused ? throw new ActorsException(refused.Refusal) : (ScheduleReply.Done)reply;

    private IScheduleGrain Grain(string name) => ScheduleRules.ValidateName(name) is { } refusal
        ? throw new ActorsException(refusal)
        : _calls.Grain<IScheduleGrain>(GrainTypes.Schedule, name);
}
