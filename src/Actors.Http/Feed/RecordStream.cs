using System.Globalization;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using Actors.Records;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Feed;

/// <summary>The changes of one record as server-sent events. The id of an event is the record's version, or 0 if it is absent.</summary>
/// <param name="http">The request.</param>
/// <param name="eventType">The type of the events that have the record.</param>
/// <param name="bodyOf">Returns what the caller may see of the record.</param>
internal sealed class RecordStream<T>(HttpContext http, string eventType, Func<T, object> bodyOf)
    where T : class
{
    // Proxies close a connection that is quiet for 30 s or more.
    private static readonly TimeSpan HeartbeatPeriod = TimeSpan.FromSeconds(15);

    private static readonly Step Heartbeat = new(Type: null, Data: null, IsLast: false);

    private readonly TimeProvider _time = http.RequestServices.GetRequiredService<TimeProvider>();

    /// <summary>Returns the data of an ordinary event for a record that does not exist. Without it, the event is <c>absent</c>.</summary>
    internal Func<object>? BodyOfAbsent { get; init; }

    /// <summary>Reads the record before the stream begins, so that a refusal gets its status and not a broken stream.</summary>
    internal async Task<IResult> OpenAsync(Observer<T> observer)
    {
        http.Response.RegisterForDispose(observer);
        Step start;
        try
        {
            var (first, isNew) = await observer.NextAsync(http.RequestAborted).ConfigureAwait(false);

            // An EventSource reconnects whenever a stream ends. This status stops it.
            if (first.IsLast && !isNew) return TypedResults.NoContent();
            start = isNew ? StepOf(first) : Heartbeat;
        }
        catch (ActorsException exception) when (!exception.IsTransient && EventSourceRetry.IsNeeded(http))
        {
            start = ProblemOf(exception);
        }

        return new EventStream<object>(StreamAsync(observer, start, http.RequestAborted));
    }

    private async IAsyncEnumerable<SseItem<object?>> StreamAsync(
        Observer<T> observer, Step next, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var id = (observer.SeenVersion ?? 0).ToString(CultureInfo.InvariantCulture);
            yield return new SseItem<object?>(next.Data, next.Type) { EventId = id };
            if (next.IsLast) yield break;
            next = await WaitAsync(observer, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<Step> WaitAsync(Observer<T> observer, CancellationToken cancellationToken)
    {
        using var quiet = new CancellationTokenSource(HeartbeatPeriod, _time);
        using var aborted = cancellationToken.Register(quiet.Cancel);
        try
        {
            while (true)
            {
                var (observation, isNew) = await observer.NextAsync(quiet.Token).ConfigureAwait(false);
                if (isNew || observation.IsLast) return StepOf(observation);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Heartbeat;
        }
        catch (ActorsException exception) when (!exception.IsTransient)
        {
            return ProblemOf(exception);
        }
    }

    /// <summary>An EventSource shows neither the status nor the body of a refusal, so its page needs it as an event.</summary>
    private Step ProblemOf(ActorsException exception) => new("problem", Problems.BodyOf(http, exception.Refusal), IsLast: true);

    private Step StepOf(Observation<T> observation)
    {
        if (observation.Value is { } value) return new Step(eventType, bodyOf(value), observation.IsLast);
        if (BodyOfAbsent is not null) return new Step(eventType, BodyOfAbsent(), IsLast: false);
        return new Step("absent", new AbsentBody(), IsLast: false);
    }

    /// <summary>An event. Without data, it only repeats the id.</summary>
    private readonly record struct Step(string? Type, object? Data, bool IsLast);

    // Browsers drop an event without data.
    private sealed record AbsentBody;
}
