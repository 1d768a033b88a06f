using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Commands;
using Actors.Input;

namespace Actors.Entities.Documents;

/// <summary>A built-in entity: a document that can be any JSON value except null.</summary>
[Entity("document")]
public sealed class Document : Entity<DocumentState>,
    IHandle<Document.Put, DocumentChange>, IHandle<Document.Patch, DocumentChange>, IHandle<Document.Delete, DocumentChange>
{
    /// <summary>Creates or replaces the document. Tags and a time to live that the command does not set stay unchanged.</summary>
    public HandlerResult<DocumentChange> Handle(Put command)
    {
        ArgumentNullException.ThrowIfNull(command);
        if ((DocumentRules.ValidateValue(command.Value) ?? DocumentRules.ValidateTtlAndTags(command)) is { } refusal) return refusal;
        if (DocumentSecrets.Protect(State.Value, command.Value) is not { } value) return DocumentSecrets.WrittenBack;
        var result = Update(new DocumentState { Value = value }, Change()).Emit("put", Change());
        if (command.TtlSeconds is { } seconds) result = result.ExpiringIn(TimeSpan.FromSeconds(seconds));
        return command.Tags is { } tags ? result.Tagged([.. tags.Distinct(StringComparer.Ordinal)]) : result;
    }

    /// <summary>Merges a patch into the document (RFC 7396).</summary>
    public HandlerResult<DocumentChange> Handle(Patch command)
    {
        ArgumentNullException.ThrowIfNull(command);
        if (!Exists) return Refuse("not-found", $"The document '{Id}' does not exist. Create it with 'put' first.");
        if (DocumentRules.ValidateValue(command.Value) is { } refusal) return refusal;
        if (JsonPatch.IsPatch(command.Value)) return DocumentRules.NoMergePatch;
        var merged = MergePatch.Apply(State.Value, command.Value);
        if (DocumentSecrets.Protect(State.Value, merged) is not { } value) return DocumentSecrets.WrittenBack;
        return Update(new DocumentState { Value = value }, Change()).Emit("patched", Change());
    }

    /// <summary>Deletes the document. Deleting a document that does not exist succeeds too.</summary>
    public HandlerResult<DocumentChange> Handle(Delete command) => Exists ? Remove(Change()).Emit("deleted", Change()) : Reply(Change());

    private DocumentChange Change() => new(Existed: Exists);

    /// <summary>Creates or replaces a document.</summary>
    /// <param name="Value">The document: any JSON value except null, up to 1 MiB and 63 levels deep.</param>
    /// <param name="Tags">The new tags, at most 32; null keeps the current tags.</param>
    /// <param name="TtlSeconds">The new time to live in seconds from now on, 1 to 315,360,000; null keeps the current one.</param>
    public sealed record Put(JsonElement Value, ImmutableArray<string>? Tags = null, double? TtlSeconds = null) : ICommand<Document, DocumentChange>;

    /// <summary>
    /// Merges a patch into a document (RFC 7396): members of the patch replace those of the document, and null deletes them.
    /// </summary>
    /// <param name="Value">The patch.</param>
    public sealed record Patch(JsonElement Value) : ICommand<Document, DocumentChange>;

    /// <summary>Deletes a document.</summary>
    public sealed record Delete : ICommand<Document, DocumentChange>;
}

/// <summary>The reply to every command, and the data of the events "put", "patched" and "deleted".</summary>
/// <param name="Existed">Whether the document existed before the command.</param>
public sealed record DocumentChange(bool Existed);

/// <summary>What is stored for each document: the JSON value itself.</summary>
[JsonConverter(typeof(DocumentStateConverter))]
public sealed record DocumentState
{
    /// <summary>The document.</summary>
    public JsonElement Value { get; init; }
}

/// <summary>Writes the state as the JSON value itself.</summary>
internal sealed class DocumentStateConverter : JsonConverter<DocumentState>
{
    public override DocumentState Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        => new() { Value = JsonElement.ParseValue(ref reader) };

    public override void Write(Utf8JsonWriter writer, DocumentState value, JsonSerializerOptions options) => value.Value.WriteTo(writer);
}
