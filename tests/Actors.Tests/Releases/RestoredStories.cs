using System.Text.Json.Nodes;

namespace Actors.Tests.Releases;

/// <summary>Says what becomes of a recording's stories when its store comes from a backup.</summary>
internal static class RestoredStories
{
    /// <summary>These sagas go forward, and may have had their charge refunded after the backup.</summary>
    private static readonly string[] OpenPayments =
        ["declined-200", "declined-402", "lost", "down", "declined", "paid", "moved", "expired"];

    internal static Recording Of(Recording recording)
    {
        var stories = recording.Where(story => !story.HasLease).Stories;
        return recording with { Stories = stories.ToDictionary(story => story.Key, story => Of(story.Value)) };
    }

    private static Story Of(Story story) => StopIfPaymentIsOpen(story with { Steps = [.. story.Steps.Select(RaiseTokenOfSaga)] });

    /// <summary>A restore ends every lease, so the saga that held a lock takes it again.</summary>
    private static StoryStep RaiseTokenOfSaga(StoryStep step)
    {
        if (step.Send != "GET /v1/locks/of-sagas") return step;

        var pattern = step.Has?.DeepClone();
        if (pattern?["holders"] is not JsonArray { Count: > 0 } holders) return step;
        if (holders[0]!["fencingToken"] is not JsonValue token) return step;

        holders[0]!["fencingToken"] = new JsonObject { ["$above"] = token.DeepClone() };
        return step with { Has = pattern };
    }

    private static Story StopIfPaymentIsOpen(Story story)
    {
        var id = OpenPayments.FirstOrDefault(id => story.Steps.Any(step => step.Send == ReadOf(id)));
        if (id is null) return story;

        var isStuck = new StoryStep(ReadOf(id), 200)
        {
            Has = JsonNode.Parse("""{"status": "stuck", "error": {"code": "restored"}}"""),
            WithinSeconds = 45,
        };
        return story with
        {
            Steps =
            [
                .. story.Steps.TakeWhile(step => step.Send != ReadOf(id)),
                isStuck,
                new StoryStep($"GET /v1/entities/counter/{id}-refunds", 404),
                new StoryStep($"GET /v1/entities/counter/{id}-shipped", 404),
            ],
        };
    }

    private static string ReadOf(string id) => $"GET /v1/sagas/pay-at-bank/{id}";
}
