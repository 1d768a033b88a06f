using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using Actors.Commands;
using Actors.Sagas;

namespace Actors.Tests.Sagas.Histories;

/// <summary>The entities, services and methods of a history. All keep receipts, and each request id always gets the same verdict.</summary>
internal sealed class HistoryTargets(int seed)
{
    internal const string Declined = "declined";

    private static readonly string LargeResult = $"\"{new string('x', SagaState.DataBytesMax)}\"";

    /// <summary>A restore takes the entities back with the sagas.</summary>
    internal Books Entities { get; set; } = new([], []);

    internal Books Services { get; private set; } = new([], []);

    /// <summary>The steps whose effects are not undone, with the number of those effects.</summary>
    internal ImmutableSortedDictionary<string, int> Balances => Entities.Balances.Concat(Services.Balances)
        .GroupBy(balance => balance.Key, balance => balance.Value)
        .Where(step => step.Sum() != 0)
        .ToImmutableSortedDictionary(step => step.Key, step => step.Sum(), StringComparer.Ordinal);

    /// <summary>Returns a number below 100 that depends only on the history and the text, and not on the order of the questions.</summary>
    internal static int Draw(int seed, string text) => (int)(XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(text), seed) % 100);

    internal static CommandReply.Refused Refuse(ActorsErrorCode kind, string code, string? fact = null)
    {
        var refusal = new Refusal(kind, "No.") { Reason = code };
        return new CommandReply.Refused(fact is null ? refusal : refusal.With(fact, "true"));
    }

    internal CommandReply Execute(SagaCommand command, CommandCall call)
    {
        var isEntity = command.Kind is not (SagaCommand.HttpKind or SagaCommand.MethodKind);
        var books = isEntity ? Entities : Services;
        if (books.Receipts.TryGetValue(call.RequestId!, out var stored)) return stored;

        var isUndo = call.RequestId!.EndsWith(SagaAttempt.UndoSuffix, StringComparison.Ordinal);
        books = isUndo ? Undo(books, call) : Do(books, call, isEntity);
        if (isEntity) Entities = books;
        else Services = books;
        return books.Receipts[call.RequestId];
    }

    private static CommandReply.Done Done(string result) => new(result, Version: 1, Replayed: false);

    private static Books Undo(Books books, CommandCall call)
    {
        books = books.WithReceipt(call.RequestId!, Done("null"));
        if (call.Undoes is not { } step) return books.WithEffect(call.RequestId!, -1);

        // The step can still arrive, and must then find that it is too late.
        if (!books.Receipts.TryGetValue(step, out var reply)) return books.WithReceipt(step, Refuse(ActorsErrorCode.AlreadyUndone, "late"));
        return reply is CommandReply.Done { Unchanged: false } ? books.WithEffect(call.RequestId!, -1) : books;
    }

    private Books Do(Books books, CommandCall call, bool isEntity)
    {
        var id = call.RequestId!;
        var done = Done("""{"step":"done"}""");
        var declinedShare = id.Contains("/dunning/", StringComparison.Ordinal) ? 40 : 8;
        return Draw(seed, id) switch
        {
            0 when Draw(seed, "large") < 10 => books.WithReceipt(id, Done(LargeResult)).WithEffect(id, +1),
            1 or 2 when isEntity => books.WithReceipt(id, done with { Unchanged = true }),
            4 when !isEntity => books.WithReceipt(id, Refuse(ActorsErrorCode.NotAllowed, "http-307")),
            var number when number >= 100 - declinedShare => books.WithReceipt(id, Refuse(ActorsErrorCode.CommandRefused, Declined)),
            _ => books.WithReceipt(id, done).WithEffect(id, +1),
        };
    }

    internal sealed record Books(ImmutableDictionary<string, CommandReply> Receipts, ImmutableDictionary<string, int> Balances)
    {
        internal Books WithReceipt(string requestId, CommandReply reply) => this with { Receipts = Receipts.Add(requestId, reply) };

        /// <summary>A request id has a prefix, the definition, the saga's id, a random number and the step.</summary>
        internal Books WithEffect(string requestId, int change)
        {
            var parts = requestId.Split('/');
            var step = $"{parts[2]}/{parts[4].Split('~')[0]}";
            return this with { Balances = Balances.SetItem(step, Balances.GetValueOrDefault(step) + change) };
        }
    }
}
