using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Contracts;
using Actors.Entities;
using Actors.Jobs;
using Actors.Sagas;

namespace Actors.EntityFrameworkCore;

/// <summary>Makes messages, and refuses those that no cluster would take.</summary>
internal static class Messages
{
    /// <summary>The size of an entity's state.</summary>
    private const int CommandLengthMax = 1024 * 1024;

    internal static OutboxMessage Start(string definition, string id, string input, IEnumerable<string>? tags, bool isDroppable)
    {
        string[] listed = [.. tags ?? []];
        Require(SagaRules.ValidateTags(listed));
        RequireJson("input", input, SagaRules.InputLengthMax);
        return new OutboxMessage
        {
            Type = isDroppable ? MessageType.DroppableStart : MessageType.Start,
            Target = TargetOfSaga(definition, id),
            Body = input,
            Tags = listed.Length == 0 ? null : JsonSerializer.Serialize(listed),
        };
    }

    internal static OutboxMessage Job(JobRequest job, bool hasGeneratedId, bool isDroppable) => new()
    {
        Type = TypeOf(job, isDroppable),
        Target = TargetOfSaga(job.Name, job.Id),
        Body = JsonSerializer.Serialize(JobBody.Of(job), JsonSerializerOptions.Web),
        Tags = job.Tags.IsEmpty ? null : JsonSerializer.Serialize(job.Tags),
        JobInput = job.Input,
        JobInputType = job.InputType,
        HasGeneratedId = hasGeneratedId && job.KeyRule is null,
    };

    internal static JobRequest ReadJob(OutboxMessage message)
    {
        var body = JsonSerializer.Deserialize<JobBody>(message.Content.Body, JsonSerializerOptions.Web)!;
        return new JobRequest(message.Definition, message.Key, body.Input, body.DueAt, ReadTags(message))
        {
            IsTyped = true,
            InputType = body.InputType,
            KeyRule = body.KeyRule,
        };
    }

    internal static ImmutableArray<string> ReadTags(OutboxMessage message)
        => JsonSerializer.Deserialize<ImmutableArray<string>>(message.Tags ?? "[]");

    internal static OutboxMessage CancelJob(Type input, string id, string? reason)
    {
        var name = JobAttribute.NameOf(input);
        Require(Names.ValidateType("job name", name) ?? Names.Validate("job id", id));
        var message = Cancel(name, id, reason, isDroppable: true);
        message.Type = MessageType.CancelJob;
        message.JobInputType = JobRequest.NameOfType(input);
        return message;
    }

    internal static OutboxMessage Signal(string definition, string id, string name, string payload, bool isDroppable)
    {
        Require(Names.Validate("signal name", name));
        RequireJson("payload", payload, SagaRules.InputLengthMax);
        return new OutboxMessage
        {
            Type = isDroppable ? MessageType.DroppableSignal : MessageType.Signal,
            Target = TargetOfSaga(definition, id),
            Name = name,
            Body = payload,
        };
    }

    internal static OutboxMessage Cancel(string definition, string id, string? reason, bool isDroppable)
    {
        Require(SagaRules.Validate(new ActOnSaga { Verb = SagaVerb.Cancel, RequestId = "any", Reason = reason }));
        return new OutboxMessage
        {
            Type = isDroppable ? MessageType.DroppableCancel : MessageType.Cancel,
            Target = TargetOfSaga(definition, id),
            Name = "cancel",
            Body = JsonSerializer.Serialize(reason),
        };
    }

    internal static OutboxMessage Command(string kind, string id, string name, string body)
    {
        if (!kind.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal))
        {
            Require(new Refusal(
                ActorsErrorCode.UnknownEntityType, $"'{kind}' is no entity type. Start a saga whose step calls your own grain."));
        }

        Require(Names.Validate("entity id", id));
        RequireJson("command", body, CommandLengthMax);
        return new OutboxMessage { Type = MessageType.Command, Target = $"{kind}/{id}", Name = name, Body = body };
    }

    internal static void Require(Refusal? refusal)
    {
        if (refusal is not null) throw new ActorsException(refusal);
    }

    private static MessageType TypeOf(JobRequest job, bool isDroppable)
    {
        if (job.KeyRule is not null) return MessageType.KeyedJob;
        return isDroppable ? MessageType.DroppableJob : MessageType.Job;
    }

    private static string TargetOfSaga(string definition, string id)
    {
        Require(Names.ValidateType("saga definition", definition));
        Require(Names.Validate("saga id", id));
        return $"{SagaKeys.Kind(definition)}/{id}";
    }

    private static void RequireJson(string what, string json, int lengthMax)
    {
        ArgumentNullException.ThrowIfNull(json);
        if (RequestJson.Exceeds(json, lengthMax))
        {
            Require(new Refusal(ActorsErrorCode.TooLarge, $"The {what} has {json.Length} characters. Use at most {lengthMax}."));
        }

        try
        {
            JsonDocument.Parse(json).Dispose();
        }
        catch (JsonException exception)
        {
            var refusal = new Refusal(ActorsErrorCode.InvalidRequest, $"The {what} is not JSON. {exception.Message}");
            throw new ActorsException(refusal, exception);
        }
    }
}

/// <summary>The body of a message that enqueues a job. It is stored.</summary>
/// <param name="Input">The input as JSON text.</param>
/// <param name="DueAt">When the job is due; null for at once.</param>
internal sealed record JobBody(string Input, DateTimeOffset? DueAt)
{
    /// <summary>The name of the input's type, or null.</summary>
    public string? InputType { get; init; }

    /// <inheritdoc cref="JobRequest.KeyRule"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public KeyRule? KeyRule { get; init; }

    internal static JobBody Of(JobRequest job) => new(job.Input, job.DueAt) { InputType = job.InputType, KeyRule = job.KeyRule };
}
