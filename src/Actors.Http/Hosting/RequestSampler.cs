using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Configuration;
using OpenTelemetry.Trace;

namespace Actors.Hosting;

/// <summary>
/// Starts traces only for HTTP requests, and for the timers and batches that link to them. Traces of background work would far
/// outnumber them.
/// </summary>
/// <param name="chosen">Chooses among the requests.</param>
internal sealed class RequestSampler(Sampler chosen) : Sampler
{
    private const string Request = "Microsoft.AspNetCore.Hosting.HttpRequestIn";

    /// <summary>Creates the sampler that the standard variables describe. Invalid ones are reported and ignored.</summary>
    internal static RequestSampler Create(IConfiguration configuration, Action<string> warn)
    {
        var name = configuration["OTEL_TRACES_SAMPLER"]?.Trim().ToLowerInvariant();
        Sampler? chosen = name switch
        {
            null or "" or "parentbased_always_on" => new ParentBasedSampler(new AlwaysOnSampler()),
            "parentbased_always_off" => new ParentBasedSampler(new AlwaysOffSampler()),
            "parentbased_traceidratio" => new ParentBasedSampler(ByRatio(configuration, warn)),
            "always_on" => new AlwaysOnSampler(),
            "always_off" => new AlwaysOffSampler(),
            "traceidratio" => ByRatio(configuration, warn),
            _ => null,
        };
        if (chosen is not null) return new RequestSampler(chosen);
        warn($"OTEL_TRACES_SAMPLER is '{name}', and is ignored. Use always_on, always_off or traceidratio, also after 'parentbased_'.");
        return new RequestSampler(new ParentBasedSampler(new AlwaysOnSampler()));
    }

    public override SamplingResult ShouldSample(in SamplingParameters samplingParameters)
    {
        var isInTrace = samplingParameters.ParentContext.TraceFlags.HasFlag(ActivityTraceFlags.Recorded);
        var isLinked = samplingParameters.Links?.Any(link => link.Context.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)) is true;
        if (samplingParameters.Name == Request || isInTrace || isLinked) return chosen.ShouldSample(samplingParameters);
        return new SamplingResult(SamplingDecision.Drop);
    }

    private static TraceIdRatioBasedSampler ByRatio(IConfiguration configuration, Action<string> warn)
    {
        if (configuration["OTEL_TRACES_SAMPLER_ARG"] is not { Length: > 0 } text) return new(1);
        var isNumber = double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var ratio);
        if (isNumber && ratio is >= 0 and <= 1) return new(ratio);
        warn($"OTEL_TRACES_SAMPLER_ARG is '{text}', and is ignored. Use a number from 0 to 1, such as 0.1.");
        return new(1);
    }
}
