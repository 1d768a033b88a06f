using System.Text.Json.Nodes;
using Actors.Entities;
using Actors.Sagas;
using Actors.Security;

namespace Actors.OpenApi;

/// <summary>
/// Describes each command, saga and signal of the application as an operation of its own: a copy of the general one, with the names in
/// its path and with typed bodies.
/// </summary>
/// <remarks>
/// Operations and schemas are named after their addresses. So two .NET types with one name do not collide, and no name changes when another
/// type is added.
/// </remarks>
internal static class TypedOperations
{
    private const string CommandPath = "/v1/entities/{type}/{id}/commands/{command}";
    private const string SagaPath = "/v1/sagas/{definition}/{id}";
    private const string SignalPath = "/v1/sagas/{definition}/{id}/signals/{name}";

    // OpenAPI forbids a path that differs from /v1/sagas/actions/{verb} only in the name of its parameter.
    private const string NameWithTakenPath = "actions";

    internal static void AddCommands(ApiDocument document, IEnumerable<EntityTypeDescription> types)
    {
        foreach (var type in types.Where(type => !SecurityEntities.Contains(type.Type)))
        {
            foreach (var command in type.Commands) AddCommand(document, type.Type, command);
        }
    }

    internal static void AddSagas(ApiDocument document, IEnumerable<SagaDefinitionDescription> definitions)
    {
        foreach (var definition in definitions.GroupBy(one => one.Plan.Definition))
        {
            var versions = definition.OrderByDescending(one => one.Plan.Version).ToList();
            var input = SchemaImport.AddRequest(document, [definition.Key, "input"], versions[0].InputSchema);
            if (definition.Key != NameWithTakenPath) AddStart(document, definition.Key, input);

            // Sagas of an earlier version can still wait for a signal that the newest does not have.
            foreach (var signal in versions.SelectMany(version => version.Signals).DistinctBy(signal => signal.Name))
            {
                AddSignal(document, definition.Key, signal, input);
            }
        }
    }

    private static void AddCommand(ApiDocument document, string type, EntityCommandDescription command)
    {
        var name = $"{type}.{command.Name}";
        var operation = document.AddOperation("post", CommandPath, ("type", type), ("command", command.Name));
        Name(operation, $"execute.{name}", $"Sends the command '{command.Name}' to an entity of the type '{type}', and returns its reply.");
        JsonOf(operation["requestBody"])["schema"] = SchemaImport.AddRequest(document, [type, command.Name, "command"], command.Schema);
        var reply = SchemaImport.AddReply(document, [type, command.Name, "reply"], command.ReplySchema);
        JsonOf(operation["responses"]!["200"])["schema"] = reply;
    }

    private static void AddStart(ApiDocument document, string definition, JsonNode input)
    {
        var operation = document.AddOperation("put", SagaPath, ("definition", definition));
        Name(operation, $"start.{definition}", $"Starts a saga of the definition '{definition}'. It can be repeated with the same input.");
        var json = JsonOf(operation["requestBody"]);
        json["schema"] = AddBody(document, [definition, "start"], WithMember(document, json["schema"]!, "input", input));
    }

    private static void AddSignal(ApiDocument document, string definition, SagaSignalDescription signal, JsonNode input)
    {
        var name = $"{definition}.{signal.Name}";
        var operation = document.AddOperation("post", SignalPath, ("definition", definition), ("name", signal.Name));
        Name(operation, $"signal.{name}", $"Sends the signal '{signal.Name}' to a saga of the definition '{definition}'.");
        var json = JsonOf(operation["requestBody"]);
        var payload = SchemaImport.AddRequest(document, [definition, signal.Name, "signal"], signal.Schema);
        var body = WithMember(document, json["schema"]!, "payload", payload);
        if (body["properties"]!["start"] is { } start)
        {
            var typed = WithMember(document, start, "input", input);
            body["properties"]!["start"] = AddBody(document, [definition, signal.Name, "start"], typed);
        }

        json["schema"] = AddBody(document, [definition, signal.Name, "request"], body);
    }

    private static JsonObject AddBody(ApiDocument document, string[] address, JsonObject body)
        => document.AddSchema(document.ReserveName(address), body);

    private static JsonObject WithMember(ApiDocument document, JsonNode reference, string member, JsonNode schema)
    {
        var body = document.CopySchema(reference);
        body["properties"]![member] = schema.DeepClone();
        return body;
    }

    private static void Name(JsonObject operation, string id, string summary)
    {
        operation["operationId"] = id;
        operation["summary"] = summary;
    }

    private static JsonNode JsonOf(JsonNode? body) => body!["content"]!["application/json"]!;
}
