using System.Text.Encodings.Web;
using System.Text.Json;
using System.Threading.RateLimiting;
using Actors.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Actors.Security;

/// <summary>Reports requests that were refused for who sent them. All are counted. Only some are logged, so that nobody can fill the disk with them.</summary>
internal sealed partial class CallerRefusals(ILogger<CallerRefusals> logger) : IDisposable
{
    private const int LinesPerMinute = 60;
    private const int TextLengthMax = 500;

    /// <summary>Each reason has its own limit, so that strangers without a token do not hide callers who try more than they may.</summary>
    private readonly PartitionedRateLimiter<string> _lines = PartitionedRateLimiter.Create<string, string>(reason => RateLimitPartition.GetFixedWindowLimiter(
        reason, static _ => new FixedWindowRateLimiterOptions { PermitLimit = LinesPerMinute, Window = TimeSpan.FromMinutes(1) }));

    internal void Report(HttpContext context, Refusal refusal)
    {
        var reason = WireNames.Of(refusal.Code);
        RequestInstruments.Refused(reason);
        using var line = _lines.AttemptAcquire(reason);
        if (!line.IsAcquired) return;
        var detail = context.Features.Get<TokenCheck.Refused>() switch
        {
            { IsOfUser: true } user => user.Rule,
            { } token => $"The token is not valid. {token.Rule}",
            null => refusal.Detail,
        };
        var (path, caller) = (Line(context.Request.Path.Value ?? ""), Line(Caller.Of(context).Name));
        LogRefused(context.Request.Method, path, caller, $"{context.Connection.RemoteIpAddress}", Line(detail));
    }

    public void Dispose() => _lines.Dispose();

    /// <summary>Returns text that a caller has chosen as a part of one line.</summary>
    private static string Line(string text)
        => JsonEncodedText.Encode(text.Length > TextLengthMax ? text[..TextLengthMax] : text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).ToString();

    [LoggerMessage(Level = LogLevel.Warning, Message = "Refused {Method} {Path} by '{Caller}' from {Address}: {Detail}")]
    private partial void LogRefused(string method, string path, string caller, string address, string detail);
}
