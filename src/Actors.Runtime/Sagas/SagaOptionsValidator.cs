using Actors.Hosting;
using Actors.Outbound;
using Actors.Sagas.Definitions;
using Microsoft.Extensions.Options;

namespace Actors.Sagas;

/// <summary>Validates the options and the registered definitions together, so that all errors are reported at once.</summary>
internal sealed class SagaOptionsValidator(SagaRegistry registry, SettingsWarnings warnings) : IValidateOptions<SagaOptions>
{
    public ValidateOptionsResult Validate(string? name, SagaOptions options)
    {
        var check = new SettingsCheck("Actors:Sagas")
            .Range(nameof(options.Lease), options.Lease, TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5))
            .Range(nameof(options.TakeOversMax), options.TakeOversMax, 2, 1000)
            .Range(nameof(options.ConcurrencyMax), options.ConcurrencyMax, 1, HttpCommandRules.ConcurrencyMax)
            .Range(nameof(options.WaitPeriod), options.WaitPeriod, TimeSpan.FromSeconds(1), TimeSpan.FromHours(1));
        OutboundOptionsValidator.RequireHosts(check, nameof(options.FinalConflictHosts), options.FinalConflictHosts);
        WarnOfSpellings(options.Secrets);
        foreach (var warning in registry.Warnings) warnings.Log(warning);
        List<string> wrong = [.. check.Result().Failures ?? [], .. registry.Faults, .. CheckKeySecret(options.KeySecret)];
        return wrong.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(wrong);
    }

    private string[] CheckKeySecret(string? secret)
    {
        if (string.IsNullOrEmpty(secret)) return [];
        foreach (var warning in registry.Plans.Select(one => DerivedNonces.FindWarning(one.Plan, secret)).OfType<string>())
        {
            warnings.Log(warning);
        }

        if (secret.Length >= DerivedNonces.SecretLengthMin) return [];
        var rule = $"Use at least {DerivedNonces.SecretLengthMin} characters.";
        return [$"Actors:Sagas:KeySecret (Actors__Sagas__KeySecret) is too short. {rule}"];
    }

    /// <summary>This is no error, because earlier releases read the two names as two secrets.</summary>
    private void WarnOfSpellings(IDictionary<string, string> secrets)
    {
        foreach (var (name, value) in secrets)
        {
            var other = SettingNames.Underscore(name);
            if (!secrets.TryGetValue(other, out var otherValue) || otherValue == value) continue;
            warnings.Log(
                $"Actors:Sagas:Secrets:{name} and Actors:Sagas:Secrets:{other} have different values. "
                + $"{{{{secrets.{name}}}}} gets the first. If they are one secret, remove one of them.");
        }
    }
}
