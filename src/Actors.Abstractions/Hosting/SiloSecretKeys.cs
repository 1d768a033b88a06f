namespace Actors.Hosting;

/// <summary>A silo's keys for secrets. Its code can have set them, so the configuration may lack them.</summary>
internal sealed record SiloSecretKeys(IReadOnlyList<string> Keys);
