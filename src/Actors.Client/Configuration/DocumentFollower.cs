using Actors.Calls;
using Actors.Entities;
using Actors.Hosting;
using Actors.Telemetry;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Configuration;

/// <summary>
/// Loads a document while the host starts, and then polls it. Events would not do: an expiry, a purge and a restore have none.
/// </summary>
internal sealed partial class DocumentFollower(
    DocumentConfigurationProvider provider, ActorsClient client, IOptions<HostOptions> host, ILogger<DocumentFollower> logger)
    : PeriodicService("follow a document with settings", TimeProvider.System, logger)
{
    private const int StartAttempts = 3;

    // Not on the host's TimeProvider: settings must also arrive in a test whose clock stands still.
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(250);

    // Texts are compared, not versions, so nothing depends on how versions continue after a deletion or a restore.
    private string? _seen;
    private string? _applied;
    private string? _invalid;
    private Exception? _unreadable;
    private bool _hasRead;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!provider.IsOptional && host.Value.ServicesStartConcurrently)
        {
            throw CannotStart("With HostOptions.ServicesStartConcurrently, requests would be served before it is read. Turn that off.");
        }

        await PollAsync(cancellationToken).ConfigureAwait(false);
        if (!provider.IsOptional) await RequireAsync(cancellationToken).ConfigureAwait(false);
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    public override void Dispose()
    {
        base.Dispose();
        ConfigurationInstruments.Forget(provider);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Traces.Leave();
        await RepeatAsync(PollAsync, PollPeriod, stoppingToken, waitsFirst: true).ConfigureAwait(false);
        ConfigurationInstruments.Forget(provider);
    }

    private async Task RequireAsync(CancellationToken cancellationToken)
    {
        for (var attempt = 1; attempt < StartAttempts && _unreadable is not null; attempt++)
        {
            await Task.Delay(TimeSpan.FromSeconds(attempt), cancellationToken).ConfigureAwait(false);
            await PollAsync(cancellationToken).ConfigureAwait(false);
        }

        if (_unreadable is not null) throw CannotStart($"It cannot be read: {_unreadable.Message}", _unreadable);
        if (_invalid is not null) throw CannotStart(_invalid);
    }

    private ActorsSetupException CannotStart(string reason, Exception? inner = null) => new(
        $"The application needs the settings in the document '{provider.Document}'. {reason} "
        + "To start without them, pass optional: true to AddActorsConfiguration.",
        inner)
    { IsTransient = inner is not null };

    private async Task PollAsync(CancellationToken cancellationToken)
    {
        // A setting may be what ends an overload.
        Admission.Exempt();
        try
        {
            var document = await client.Entities.DescribeAsync("document", provider.Document, cancellationToken).ConfigureAwait(false);
            if (_unreadable is not null) LogReadable(Logger, provider.Document);
            _unreadable = null;
            if (!_hasRead || document?.State != _seen) Take(document);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            if (_unreadable is null) LogUnreadable(Logger, exception, provider.Document);
            _unreadable = exception;
        }

        ConfigurationInstruments.Report(provider, isStale: _unreadable is not null || _invalid is not null);
    }

    private void Take(EntityDescription? document)
    {
        (_hasRead, _seen, _invalid) = (true, document?.State, null);
        if (document is null)
        {
            var isExpected = provider.IsOptional && _applied is null;
            var route = $"/v1/entities/document/{PathNames.Escape(provider.Document)}";
            if (!isExpected) Refuse($"It does not exist. Create it with PUT {route}.");
            return;
        }

        DocumentSettings settings;
        try
        {
            settings = DocumentSettings.Read(document.State, provider.Section);
        }
        catch (FormatException invalid)
        {
            Refuse(invalid.Message);
            return;
        }

        if (document.State != _applied) Apply(settings);
        _applied = document.State;
        LogApplied(Logger, provider.Document, document.Version);
    }

    private void Refuse(string reason)
    {
        _invalid = reason;
        LogRefused(Logger, provider.Document, reason);
    }

    private void Apply(DocumentSettings settings)
    {
        try
        {
            provider.Replace(settings);
        }
        catch (AggregateException failures)
        {
            // Without the messages: those of the options binder quote the value.
            foreach (var failure in failures.Flatten().InnerExceptions)
            {
                LogListenerFailed(Logger, provider.Document, failure.GetType().FullName, failure.StackTrace);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The settings are those of the document '{Document}' in version {Version}.")]
    private static partial void LogApplied(ILogger logger, string document, long version);

    [LoggerMessage(Level = LogLevel.Error, Message = "The document '{Document}' is not used, and the settings stay as they are. {Reason}")]
    private static partial void LogRefused(ILogger logger, string document, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The document '{Document}' cannot be read. The settings stay as they are.")]
    private static partial void LogUnreadable(ILogger logger, Exception exception, string document);

    [LoggerMessage(Level = LogLevel.Information, Message = "The document '{Document}' can be read again.")]
    private static partial void LogReadable(ILogger logger, string document);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "A listener threw {ExceptionType} when the document '{Document}' changed. Check the types of its values.\n{Stack}")]
    private static partial void LogListenerFailed(ILogger logger, string document, string? exceptionType, string? stack);
}
