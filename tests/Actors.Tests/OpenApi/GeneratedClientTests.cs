using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Actors.Tests.Support;
using NJsonSchema.CodeGeneration.CSharp;
using NSwag.CodeGeneration.CSharp;
using NSwag.CodeGeneration.OperationNameGenerators;

namespace Actors.Tests.OpenApi;

/// <summary>A C# client that NSwag generates from the OpenAPI document calls a silo.</summary>
[SecondTier]
[Collection(LongestFirst.BesideLast)]
public sealed class GeneratedClientTests(DescribedNode node) : IClassFixture<DescribedNode>, IDisposable
{
    private const string Caller = """
        using System.Linq;
        using System.Net.Http;
        using System.Threading.Tasks;
        using MyNamespace;

        namespace MyNamespace
        {
            public partial class Client
            {
                static partial void UpdateJsonSerializerSettings(System.Text.Json.JsonSerializerOptions settings)
                    => settings.DefaultIgnoreCondition = System.Text.Json.Serialization.JsonIgnoreCondition.WhenWritingNull;
            }
        }

        public static class Caller
        {
            public static async Task<object[]> CallAsync(HttpClient http)
            {
                var client = new Client(http) { BaseUrl = http.BaseAddress.AbsoluteUri };
                var van = new Depot_Ship_Command_Freight_Carriers_Item_Van { Plate = "B-1" };
                var bike = new Depot_Ship_Command_Freight_Carriers_Item_Bike { Gears = 3 };
                var freight = new Depot_Ship_Command_Freight
                {
                    Cents = 5_000_000_000,
                    Weight = 1.234567890123456789m,
                    Speed = Depot_Ship_Command_Freight_Speed.NextDay,
                    Carriers = [van, bike],
                };

                Depot_Ship_Reply reply = await client.Execute_depot_shipAsync("d", body: new Depot_Ship_Command { Freight = freight });

                var plate = ((Depot_Ship_Reply_Carriers_Item_Van)reply.Carriers.First()).Plate;
                var gears = ((Depot_Ship_Reply_Carriers_Item_Bike)reply.Carriers.Last()).Gears;
                return [reply.Cents, reply.Weight, reply.Speed.ToString(), plate, gears, reply.Priority];
            }
        }
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task It_sends_and_reads_large_numbers_exact_decimals_and_derived_types()
    {
        var client = await CompileAsync(await GenerateAsync(await node.First));
        using var http = new HttpClient { BaseAddress = node.Host.Http.BaseAddress };
        http.DefaultRequestHeaders.Add("Authorization", $"Bearer {DescribedNode.Owner}");

        var read = await (Task<object[]>)client.GetType("Caller")!.GetMethod("CallAsync")!.Invoke(null, [http])!;

        Assert.Equal([5_000_000_000, 1.234567890123456789m, "NextDay", "B-1", 3, 1], read);
    }

    /// <summary>With the settings that the manual gives.</summary>
    private static async Task<string> GenerateAsync(JsonNode served)
    {
        // The general operations would take most of the compiler's time.
        var document = served.DeepClone();
        var paths = document["paths"]!.AsObject();
        foreach (var (path, _) in JsonNode.Parse(new Actors.OpenApi.ApiDocument().ToUtf8())!["paths"]!.AsObject()) paths.Remove(path);

        var settings = new CSharpClientGeneratorSettings
        {
            GenerateOptionalParameters = true,
            OperationNameGenerator = new SingleClientFromOperationIdOperationNameGenerator(),
            CSharpGeneratorSettings =
            {
                GenerateOptionalPropertiesAsNullable = true,
                JsonLibrary = CSharpJsonLibrary.SystemTextJson,
                JsonLibraryVersion = 9,
            },
        };
        var parsed = await NSwag.OpenApiDocument.FromJsonAsync(document.ToJsonString(), Cancel);
        return new CSharpClientGenerator(parsed, settings).GenerateFile();
    }

    private async Task<Assembly> CompileAsync(string client)
    {
        await File.WriteAllTextAsync(_folder.Combine("Client.cs"), client, Cancel);
        await File.WriteAllTextAsync(_folder.Combine("Caller.cs"), Caller, Cancel);
        var framework = Directory.GetFiles(RuntimeEnvironment.GetRuntimeDirectory(), "System.*.dll")
            .Where(file => !file.EndsWith(".Native.dll", StringComparison.Ordinal));
        await File.WriteAllLinesAsync(_folder.Combine("references"), framework.Select(file => $"-reference:\"{file}\""), Cancel);

        var compiler = GetType().Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(one => one.Key == "Compiler").Value!;
        string[] arguments = [compiler, "-warn:0", "-target:library", "-out:Client.dll", "@references", "Client.cs", "Caller.cs"];
        using var process = Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = _folder.Path,
            RedirectStandardOutput = true,
        })!;
        var errors = await process.StandardOutput.ReadToEndAsync(Cancel);
        await process.WaitForExitAsync(Cancel);
        Assert.True(process.ExitCode == 0, errors);
        return Assembly.Load(await File.ReadAllBytesAsync(_folder.Combine("Client.dll"), Cancel));
    }
}
