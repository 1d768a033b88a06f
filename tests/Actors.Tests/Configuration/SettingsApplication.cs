using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Configuration;

/// <summary>Builds web applications with live settings, and reads what they report.</summary>
internal static class SettingsApplication
{
    internal static WebApplicationBuilder NewBuilder(params string[] settings)
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0", .. settings]);
        builder.Logging.ClearProviders().AddFakeLogging();
        return builder;
    }

    /// <summary>An application with an Orleans client of the node that listens on the port.</summary>
    internal static WebApplicationBuilder NewClient(int port, params string[] settings)
    {
        var builder = NewBuilder(settings);
        builder.UseOrleansClient(client => client.UseLocalhostClustering(port, serviceId: "actors", clusterId: "actors"));
        return builder;
    }

    internal static List<string> Logged(this WebApplication app, LogLevel level) =>
    [
        .. from record in app.Services.GetFakeLogCollector().GetSnapshot()
           where record.Level == level && record.Category!.StartsWith("Actors.Configuration", StringComparison.Ordinal)
           select $"{record.Message}{record.Exception}",
    ];

    internal static int? Stale(string document)
    {
        int? stale = null;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "actors.configuration.stale") listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<int>((_, value, tags, _) => stale = document.Equals(tags[0].Value) ? value : stale);
        listener.Start();
        listener.RecordObservableInstruments();
        return stale;
    }
}
