namespace Actors.Benchmarks.Backlogs;

/// <summary>The rows that one job has in a table. A copy keeps every column that is not named here.</summary>
/// <param name="Name">The table, with its schema.</param>
/// <param name="Condition">Finds the rows of the original.</param>
/// <param name="Changes">
/// Columns and their new values, which can use the original's columns, and <c>copy_number</c>, <c>copy_key</c> and <c>copy_slot</c>.
/// </param>
internal sealed record CopiedTable(string Name, string Condition, params (string Column, string Value)[] Changes)
{
    // Above all numbers that Hangfire's sequences reach in a run.
    private const string Number = "100000000 + copy_number";

    internal static CopiedTable[] Of(string library, Guid id) => library switch
    {
        "Hangfire" => OfHangfire($"(select id from hangfire.job where strpos(arguments::text, '{id}') > 0)"),
        "Wolverine" =>
        [
            // The body repeats the envelope's id. No node owns the copies, as after an orderly stop.
            new(
                "wolverine.wolverine_incoming_envelopes",
                $"position('{id}'::bytea in body) > 0",
                ("id", "copy_key::uuid"),
                ("body", "decode(replace(encode(body, 'escape'), id::text, copy_key), 'escape')"),
                ("owner_id", "0")),
        ],
        "Quartz" =>
        [
            new("public.qrtz_triggers", $"trigger_name = '{id}'", ("trigger_name", "copy_key"), ("trigger_state", "'WAITING'")),
            new("public.qrtz_simple_triggers", $"trigger_name = '{id}'", ("trigger_name", "copy_key")),
        ],
        _ =>
        [
            new("actors.record", $"key = '{id}'", ("key", "copy_key"), ("slot", "copy_slot")),
            new("actors.record_tag", $"key = '{id}'", ("key", "copy_key")),
        ],
    };

    private static CopiedTable[] OfHangfire(string job) =>
    [
        new("hangfire.job", $"id = {job}", ("id", Number), ("stateid", Number)),
        new("hangfire.state", $"id = (select stateid from hangfire.job where id = {job})", ("id", Number), ("jobid", Number)),
        new("hangfire.jobparameter", $"jobid = {job}", ("id", "id * 100000000 + copy_number"), ("jobid", Number)),
        new("hangfire.jobqueue", $"jobid = {job}", ("id", Number), ("jobid", Number)),
        new("hangfire.set", $"key = 'schedule' and value = {job}::text", ("id", Number), ("value", $"({Number})::text")),
    ];
}
