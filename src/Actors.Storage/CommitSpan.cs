using System.Diagnostics;

namespace Actors.Storage;

/// <summary>
/// The time that one command waits for its commit, as a span in the trace of its request. A commit contains commands of many requests,
/// so each one has a span, with attributes for what they share. The default value belongs to no trace and does nothing.
/// </summary>
internal readonly struct CommitSpan
{
    private static readonly ActivitySource Source = new(StoreInstruments.Name);
    private readonly Activity? _activity;

    private CommitSpan(Activity? activity) => _activity = activity;

    /// <summary>Whether the request is traced.</summary>
    public bool IsTraced => _activity is not null;

    /// <summary>Starts the span. There is none if the current request is not traced, or if no request caused the work.</summary>
    /// <param name="kind">The kind of the record.</param>
    public static CommitSpan Start(string kind)
    {
        if (Activity.Current is not { Recorded: true } request) return default;
        var activity = Source.StartActivity("commit", ActivityKind.Client);
        activity?.SetTag("actors.record.kind", kind);

        // The span ends long after the caller has continued.
        Activity.Current = request;
        return new CommitSpan(activity);
    }

    /// <summary>Records that the batch with the command's write was sent to the database.</summary>
    /// <param name="writes">The number of writes in the batch.</param>
    public void Sent(int writes)
    {
        if (_activity is null) return;
        _activity.SetTag("actors.store.batch.size", writes);
        _activity.AddEvent(new ActivityEvent("sent"));
    }

    /// <summary>Ends the span: the command is durable, or was carried out by an earlier attempt.</summary>
    public void End(string outcome)
    {
        if (_activity is null) return;
        _activity.SetTag("outcome", outcome);
        Stop(_activity);
    }

    /// <summary>Ends the span: the command was not carried out, or its outcome is unknown.</summary>
    public void Fail(Exception exception)
    {
        ArgumentNullException.ThrowIfNull(exception);
        if (_activity is null) return;
        _activity.SetTag("error.type", exception.GetType().Name);
        _activity.SetStatus(ActivityStatusCode.Error, exception.Message);
        Stop(_activity);
    }

    // Stop() would make the span's parent current in the flow that runs the commit.
    private static void Stop(Activity activity)
    {
        var current = Activity.Current;
        activity.Stop();
        Activity.Current = current;
    }
}
