using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Xml.Linq;
using Actors.Requests;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace Actors.Tests.Requests;

/// <summary>
/// ASP.NET Core generates the OpenAPI document from the parameters and results of the handlers. These transformers add headers and
/// problems, and correct the JSON schemas.
/// </summary>
internal static class OpenApiTransformers
{
    private static readonly Lazy<Dictionary<string, XElement>> Docs = new(() => new[] { typeof(Problems), typeof(Refusal) }
        .SelectMany(type => XDocument.Load(Path.ChangeExtension(type.Assembly.Location, ".xml")).Descendants("member"))
        .Where(member => member.Attribute("name")!.Value.StartsWith("T:Actors.", StringComparison.Ordinal))
        .Where(member => member.Element("summary") is not null)
        .ToDictionary(member => member.Attribute("name")!.Value[2..]));

    private static readonly ConcurrentDictionary<string, Type> Types = new();

    internal static void Add(OpenApiOptions options)
    {
        options.OpenApiVersion = OpenApiSpecVersion.OpenApi3_1;
        options.CreateSchemaReferenceId = NameOf;
        options.AddSchemaTransformer(CollectType);
        options.AddOperationTransformer(DescribeParametersAsync);
        options.AddOperationTransformer(DescribeNameAndProblems);
        options.AddDocumentTransformer(Finish);
    }

    // The schema of the record LeaseBody is called Lease.
    private static string? NameOf(JsonTypeInfo type)
        => type.Type == typeof(JsonElement) ? null : OpenApiOptions.CreateDefaultSchemaReferenceId(type)
            ?.Replace("Body", "", StringComparison.Ordinal).Replace("JsonText", "JsonElement", StringComparison.Ordinal);

    private static Task CollectType(OpenApiSchema schema, OpenApiSchemaTransformerContext context, CancellationToken cancellationToken)
    {
        if (NameOf(context.JsonTypeInfo) is { } name) Types[name] = context.JsonTypeInfo.Type;
        return Task.CompletedTask;
    }

    // The bodies are internal records, whose XML documentation the framework does not read from another assembly.
    private static void Describe(string name, OpenApiSchema schema)
    {
        var type = Types[name];
        var documented = (type.IsGenericType ? type.GetGenericTypeDefinition() : type).FullName!.Replace('+', '.');
        if (Docs.Value.GetValueOrDefault(documented) is not { } member) return;
        schema.Description = Text(member.Element("summary")!);
        foreach (var parameter in member.Elements("param"))
        {
            var property = JsonNamingPolicy.CamelCase.ConvertName(parameter.Attribute("name")!.Value);
            if (schema.Properties is null || !schema.Properties.TryGetValue(property, out var described)) continue;
            described.Description = Text(parameter);
        }

        static string Text(XElement element) => string.Join(' ', element.Value.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
    }

    private static async Task DescribeParametersAsync(
        OpenApiOperation operation, OpenApiOperationTransformerContext context, CancellationToken cancellationToken)
    {
        foreach (var parameter in context.Description.ActionDescriptor.EndpointMetadata.OfType<ParameterDescription>())
        {
            var schema = await context.GetOrCreateSchemaAsync(parameter.Type, null, cancellationToken).ConfigureAwait(false);
            Finish(schema);
            if (schema.Items is OpenApiSchema item) Finish(item);
            operation.Parameters ??= [];
            operation.Parameters.Add(new OpenApiParameter
            {
                Name = parameter.Name,
                In = parameter.IsQuery ? ParameterLocation.Query : ParameterLocation.Header,
                Description = parameter.Description,
                Explode = parameter is { IsQuery: true, Type.IsArray: false },
                Schema = schema,
            });
        }
    }

    private static Task DescribeNameAndProblems(OpenApiOperation operation, OpenApiOperationTransformerContext context, CancellationToken cancellationToken)
    {
        operation.OperationId = context.Description.ActionDescriptor.EndpointMetadata.OfType<OperationName>().Single().Name;
        var codes = context.Description.ActionDescriptor.EndpointMetadata.OfType<ProblemCodes>().SelectMany(some => some.Codes).Distinct();
        foreach (var group in codes.GroupBy(Problems.StatusOf))
        {
            operation.Responses![$"{group.Key}"].Description = string.Join(" ", group.Select(code => $"`{WireNames.Of(code)}`: {Problems.TitleOf(code)}"));
        }

        return Task.CompletedTask;
    }

    private static Task Finish(OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        document.Info = new OpenApiInfo { Title = "Actors", Version = "v1", Description = "Locks, leaders, entities and sagas." };
        document.Servers = [new OpenApiServer { Url = "/" }];
        foreach (var path in document.Paths.Values) path.Operations!.Remove(HttpMethod.Head);
        foreach (var (name, schema) in document.Components!.Schemas!)
        {
            Finish((OpenApiSchema)schema);
            Describe(name, (OpenApiSchema)schema);
        }

        // Problems can have additional members, such as fencingToken and holder.
        ((OpenApiSchema)document.Components.Schemas["Problem"]).AdditionalProperties = new OpenApiSchema();
        return Task.CompletedTask;
    }

    /// <summary>Replies omit members without a value instead of sending null, and never contain the Unknown value of an enum.</summary>
    private static void Finish(OpenApiSchema schema)
    {
        if (schema.Enum is { } words)
        {
            schema.Type = JsonSchemaType.String;
            schema.Enum = [.. words.Where(word => (string?)word != "unknown")];
        }

        foreach (var (name, member) in schema.Properties?.ToArray() ?? [])
        {
            if (member is OpenApiSchema { Type: { } type } one && type.HasFlag(JsonSchemaType.Null)) one.Type = type & ~JsonSchemaType.Null;
            else if (member.OneOf is { } either) schema.Properties![name] = either.First(schema => schema.Type != JsonSchemaType.Null);
            else continue;
            schema.Required?.Remove(name);
        }
    }
}
