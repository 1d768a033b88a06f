using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Tests.Contracts;
using NodaTime;
using NodaTime.Serialization.SystemTextJson;

[assembly: NodaConverters]

namespace Actors.Tests.Contracts;

public sealed class NodaConvertersAttribute : JsonConvertersAttribute
{
    public override IEnumerable<JsonConverter> CreateConverters()
        => new JsonSerializerOptions().ConfigureForNodaTime(DateTimeZoneProviders.Tzdb).Converters;
}
