using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;

namespace Actors.Cli.Nouns;

/// <summary><c>event list</c> and <c>event watch</c>: the stream of events, up to now or without an end.</summary>
internal static class EventCommand
{
    private const string Columns = "at kind key type by data";
    private static readonly int[] Widths = [20, 18, 16, 18, 8];
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    internal static Command Create(GlobalOptions global) => new("event", "Events: what happened, in commit order.")
    {
        Create(global, "list", "Lists the events that are kept, oldest first.", follow: false),
        Create(global, "watch", "Shows new events as they are committed, until you stop it.", follow: true),
    };

    private static Command Create(GlobalOptions global, string name, string description, bool follow)
    {
        Option<string?>[] filters =
        [
            new("--kind") { Description = "Only events of this kind: lock, role, entity/TYPE or saga/DEFINITION." },
            new("--prefix") { Description = "Only events of things whose name begins with this." },
            new("--type") { Description = "Only events of this type, such as saga-completed. audit: what operators do." },
            new("--after") { Description = "Only events after a time, or after the 'cursor' of an event in JSON. -N: the last N." },
        ];
        var command = new Command(name, description);
        foreach (var filter in filters) command.Options.Add(filter);
        command.SetAction((parsed, cancellationToken) =>
        {
            var request = filters.Aggregate(
                new ApiRequest(HttpMethod.Get, "/events").WithHeader("Accept", "text/event-stream"),
                (whole, filter) => whole.With(filter.Name[2..], parsed.GetValue(filter) ?? (filter.Name == "--after" && !follow ? "" : null)));
            return RunAsync(global.Client(parsed), request, follow, new Printer(global.Json(parsed), Times.Exact, Widths), cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(ApiClient api, ApiRequest request, bool follow, Printer printer, CancellationToken cancellationToken)
    {
        OutputPipe.EndWithReader();
        string? last = null;
        while (true)
        {
            try
            {
                var from = last is null ? request : request.WithHeader("Last-Event-ID", last);
                using var response = await api.StartAsync(from, cancellationToken).ConfigureAwait(false);
                var isStream = response.Content.Headers.ContentType?.MediaType == "text/event-stream";
                if (!isStream && last is null) throw ApiException.NotTheApi(api.Address);

                using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false));
                JsonNode? data = null;
                while (await lines.ReadLineAsync(cancellationToken).ConfigureAwait(false) is { } line)
                {
                    if (line.StartsWith("data: ", StringComparison.Ordinal)) data = api.Parse(Encoding.UTF8.GetBytes(line[6..]));
                    if (!line.StartsWith("id: ", StringComparison.Ordinal)) continue;
                    last = line[4..];

                    // An id without an event: there are no more for now.
                    if (data is null && !follow) return ExitCodes.Done;
                    if (data is null) continue;
                    data["cursor"] = last;
                    printer.WriteRows([data], Columns);
                    data = null;
                }
            }
            catch (Exception fault) when (last is not null && fault is IOException or HttpRequestException or ApiException { Retryable: true })
            {
                Messages.Write("The server has ended the stream. Continuing when it answers.");
            }
            catch (IOException fault)
            {
                throw ApiException.Unreachable(api.Address, fault);
            }

            await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
        }
    }
}
