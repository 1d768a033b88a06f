using System.CommandLine;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Builder;

namespace Actors.Cli;

/// <summary><c>actors dev</c>: a complete node in this process.</summary>
internal static class DevCommand
{
    private const string Sqlite = "e_sqlite3";

    internal static Command Create()
    {
        var port = new Option<int>("--port") { Description = "The port of the API and the console.", DefaultValueFactory = _ => 7400 };
        var data = new Option<string>("--data") { Description = "The folder of its data.", DefaultValueFactory = _ => "data" };
        var dev = new Command("dev", "Runs a server on this machine, with the console. It keeps its data.") { port, data };
        dev.SetAction(parsed =>
        {
            RequireSqlite();
            if (parsed.GetValue(port) is < 0 or > ushort.MaxValue) throw new UsageException($"--port must be from 0 to {ushort.MaxValue}.");
            if (string.IsNullOrWhiteSpace(parsed.GetValue(data))) throw new UsageException("--data is empty. Use the path of a folder.");

            var folder = Path.GetFullPath(parsed.GetValue(data)!);
            var builder = CreateBuilder(parsed.GetValue(port), folder);
            builder.AddActorsServer();
            Messages.Write($"The data is in {folder}. Open the address in a browser to see the console. Ctrl+C stops the server.");
            return builder.RunActorsAsync();
        });
        return dev;
    }

    internal static void RequireSqlite()
    {
        if (NativeLibrary.TryLoad(Sqlite, typeof(DevCommand).Assembly, null, out _)) return;
        throw new UsageException($"The library {Sqlite} is missing. Copy its file from where 'actors' was published into the same folder.");
    }

    private static WebApplicationBuilder CreateBuilder(int port, string folder)
    {
        try
        {
            return WebApplication.CreateBuilder(
            [
                "--environment=Development",
                $"--Actors:Http:Urls=http://127.0.0.1:{port}",
                $"--Actors:Data={folder}",
                "--Logging:LogLevel:Default=Warning",

                // To reload appsettings.json, ASP.NET Core would watch every folder below the current one.
                "--hostBuilder:reloadConfigOnChange=false",
            ]);
        }
        catch (InvalidDataException fault)
        {
            // It names the settings file of the current folder.
            throw new UsageException($"{fault.Message} Fix its JSON, or start in another folder.");
        }
    }
}
