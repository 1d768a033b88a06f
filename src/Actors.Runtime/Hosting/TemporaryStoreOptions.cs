using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>The exception for demos. Section <c>Actors:Storage</c>.</summary>
internal sealed class TemporaryStoreOptions
{
    /// <summary>Whether a node starts outside Development with a store that its next deployment can lose. Default: false.</summary>
    public bool AllowTemporary { get; set; }
}

/// <summary>Both values are valid, and the reader refuses all others.</summary>
internal sealed class TemporaryStoreOptionsValidator : IValidateOptions<TemporaryStoreOptions>
{
    public ValidateOptionsResult Validate(string? name, TemporaryStoreOptions options) => ValidateOptionsResult.Success;
}
