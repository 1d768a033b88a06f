using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Upgrades;

namespace Actors;

/// <summary>
/// A few named values, such as the tenant and the user, that travel with all work that a request causes. Actors stores them with each
/// job, saga, message, schedule and event, and makes them current again when it calls the application's code. Each value is also a
/// tag of those jobs, sagas and schedules, such as "tenant:acme".
/// </summary>
/// <example>
/// <code>
/// using (ActorsContext.SetTenant(tenant.Id)) await next(http);
/// </code>
/// </example>
[JsonConverter(typeof(Converter)), GenerateSerializer, Immutable, Alias("Actors.ActorsContext")]
[SuppressMessage("Naming", "CA1710", Justification = "The name says what it is for, and not how it is read.")]
public sealed class ActorsContext : IReadOnlyDictionary<string, string>, IEquatable<ActorsContext>
{
    /// <summary>Each value is also a tag, and the row of a saga has room for 32 with its own.</summary>
    internal const int ValuesMax = 8;

    internal const int NameLengthMax = 64;
    internal const int BytesMax = 1024;

    // A plain text, because every build in the cluster must be able to read it.
    private const string RequestKey = "actors-context";

    // A command asks for its context several times, and mostly on one thread.
    [ThreadStatic]
    private static (string Json, ActorsContext Context) _lastRead;

    [Id(0)]
    private readonly ImmutableSortedDictionary<string, string> _values;

    private ActorsContext(ImmutableSortedDictionary<string, string> values) => _values = values;

    /// <summary>The context without values.</summary>
    public static ActorsContext Empty { get; } = new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal));

    /// <summary>The context of the running code. It flows into async calls and into calls of grains.</summary>
    public static ActorsContext Current => RequestContext.Get(RequestKey) is string json ? Read(json) : Empty;

    /// <inheritdoc/>
    public int Count => _values.Count;

    /// <summary>The tenant that <see cref="SetTenant"/> has declared, or null. It owns the records that this context creates.</summary>
    public string? Tenant
    {
        get
        {
            if (_values.IsEmpty) return null;
            var tenant = _values.GetValueOrDefault(Tenants.Name) ?? LegacyTenants.Find(this);
            return tenant is not null && Tenants.IsValid(tenant) ? tenant : null;
        }
    }

    /// <summary>Whose records this context reaches: a tenant's, or <see cref="Tenants.Nobody"/>'s. Null if it is unrestricted.</summary>
    internal string? Caller => IsOfNobody ? Tenants.Nobody : Tenant;

    /// <summary>Whether a value is the tenant, or describes it.</summary>
    internal bool MentionsTenant => !IsOfNobody && Keys.Any(Tenants.IsMentionedIn);

    private bool IsOfNobody => _values.GetValueOrDefault(Tenants.Name) == Tenants.Nobody;

    /// <inheritdoc/>
    public IEnumerable<string> Keys => _values.Keys;

    /// <inheritdoc/>
    public IEnumerable<string> Values => _values.Values;

    /// <summary>The tags of the jobs, sagas and schedules that have this context, such as "tenant:acme".</summary>
    internal IEnumerable<string> Tags
    {
        get
        {
            var tags = _values.Select(entry => $"{entry.Key}:{entry.Value}").Where(Names.IsTag);
            return Tenant is { } tenant ? tags.Union([Tenants.TagOf(tenant)]) : tags;
        }
    }

    /// <summary>Returns a value.</summary>
    /// <exception cref="KeyNotFoundException">The context has no such value.</exception>
    public string this[string key] => _values.TryGetValue(key, out var value) ? value : throw Missing(key);

    /// <summary>Declares the tenant of <see cref="Current"/>, until the result is disposed or the calling async method ends.</summary>
    /// <remarks>The tenant is the value with the name "tenant". Calls then cannot reach the records of other tenants.</remarks>
    /// <param name="tenant">
    /// 1 to 93 characters without '/'. Case matters. With null, the value is empty, and calls reach no tenant's records. To reach those
    /// of all tenants, call <see cref="Leave"/>.
    /// </param>
    /// <exception cref="ArgumentException">The id is invalid, or the context would have more than 8 values or 1,024 bytes.</exception>
    public static IDisposable SetTenant(string? tenant) => Set(Tenants.Name, tenant);

    /// <summary>Sets a value in <see cref="Current"/>, until the result is disposed or the calling async method ends.</summary>
    /// <param name="name">1 to 64 letters, digits, '-', '_' and '.'. Case matters.</param>
    /// <param name="value">The value, or null to remove it. It is stored and logged, so it must not be a secret.</param>
    /// <exception cref="ArgumentException">
    /// The name is invalid, or it contains "tenant" before <see cref="SetTenant"/> was called. Or the context would have more than 8 values
    /// or 1,024 bytes.
    /// </exception>
    public static IDisposable Set(string name, string? value)
    {
        var current = Current;
        if (name == Tenants.Name) return current.WithTenant(value).EnterScope();

        var next = current.With(name, value);
        var looksLikeTenant = value is not null && Tenants.IsMentionedIn(name);
        if (!looksLikeTenant || current.GetValueOrDefault(Tenants.Name) is { Length: > 0 }) return next.EnterScope();
        throw new ArgumentException(
            $"'{name}' looks like a tenant, but the context has none, so tenants would share their records. If it is the tenant, call "
            + "ActorsContext.SetTenant instead. If it describes the tenant, call SetTenant first. Otherwise use a name without 'tenant'.");
    }

    /// <summary>Empties <see cref="Current"/>, until the result is disposed or the calling async method ends.</summary>
    /// <remarks>
    /// Call it before you start what outlives the request and serves all tenants, such as a loop, a .NET timer, or the work in a shared
    /// grain's <c>OnActivateAsync</c>. Otherwise that keeps the context of its first caller.
    /// </remarks>
    /// <example>
    /// <code>
    /// using (ActorsContext.Leave()) _loop = Task.Run(() => RefreshAsync(stopping), stopping);
    /// </code>
    /// </example>
    public static IDisposable Leave() => Empty.EnterScope();

    /// <inheritdoc/>
    public bool ContainsKey(string key) => _values.ContainsKey(key);

    /// <inheritdoc/>
    public bool TryGetValue(string key, [MaybeNullWhen(false)] out string value) => _values.TryGetValue(key, out value);

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<string, string>> GetEnumerator() => _values.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <inheritdoc/>
    public bool Equals(ActorsContext? other) => other is not null && _values.SequenceEqual(other._values);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ActorsContext);

    /// <inheritdoc/>
    public override int GetHashCode() => _values.Aggregate(0, (hash, entry) => HashCode.Combine(hash, entry.Key, entry.Value));

    /// <summary>Returns the values as a JSON object.</summary>
    public override string ToString() => JsonSerializer.Serialize(_values, ContextJson.Default.ImmutableSortedDictionaryStringString);

    /// <summary>Returns a context that has only this <see cref="Caller"/>.</summary>
    internal static ActorsContext OfCaller(string? caller) => Empty.With(Tenants.Name, caller);

    /// <summary>Makes this the context of everything that the calling async method does from now on.</summary>
    internal void Enter() => Store(Count == 0 ? null : ToString());

    /// <summary>Makes this the current context until the result is disposed.</summary>
    internal IDisposable EnterScope()
    {
        var scope = new Scope(RequestContext.Get(RequestKey));
        Enter();
        return scope;
    }

    /// <exception cref="ArgumentException">The name is invalid, or the context would be too large.</exception>
    internal ActorsContext With(string name, string? value)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (name.Length is 0 or > NameLengthMax || !name.All(IsNameCharacter))
        {
            throw new ArgumentException($"Invalid name of a context value. Use 1 to {NameLengthMax} letters, digits, '-', '_' and '.'.");
        }

        // Removing a tenant that is not there must not make the context unrestricted.
        if (name == Tenants.Name && value is null && IsOfNobody) return this;

        var values = value is null ? _values.Remove(name) : _values.SetItem(name, value);
        var bytes = values.Sum(entry => entry.Key.Length + (long)Encoding.UTF8.GetByteCount(entry.Value));
        if (values.Count <= ValuesMax && bytes <= BytesMax) return new ActorsContext(values);
        throw new ArgumentException(
            $"With '{name}', the context would have {values.Count} values and {bytes} bytes. Use at most {ValuesMax} values and "
            + $"{BytesMax} bytes. Put only ids into the context, and look up the rest.");
    }

    /// <summary>Returns the context with another tenant. It lacks the values that have described the former one.</summary>
    /// <exception cref="ArgumentException">The tenant is invalid, or the context would be too large.</exception>
    internal ActorsContext WithTenant(string? tenant)
    {
        var isSame = tenant is not null && tenant == Tenant;
        var kept = isSame ? this : new ActorsContext(_values.RemoveRange(Keys.Where(Tenants.IsMentionedIn)));
        if (tenant is null || Tenants.IsValid(tenant)) return kept.With(Tenants.Name, tenant ?? Tenants.Nobody);
        throw new ArgumentException(
            $"Invalid tenant. Use 1 to {Names.TagLengthMax - Tenants.TagPrefix.Length} characters without '/' and control characters, "
            + "or null for no tenant.");
    }

    private static ActorsContext Read(string json)
    {
        if (json != _lastRead.Json) _lastRead = (json, Parse(json));
        return _lastRead.Context;
    }

    private static void Store(object? json)
    {
        if (json is null) RequestContext.Remove(RequestKey);
        else RequestContext.Set(RequestKey, json);
    }

    private static bool IsNameCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.';

    private static ActorsContext Parse(string json) => Of(JsonSerializer.Deserialize(json, ContextJson.Default.DictionaryStringString));

    private static ActorsContext Of(Dictionary<string, string>? values)
        => values is null ? Empty : values.Aggregate(Empty, (context, entry) => context.With(entry.Key, entry.Value));

    private KeyNotFoundException Missing(string name)
    {
        var present = Count == 0 ? "It is empty" : $"It has {string.Join(", ", Keys.Select(key => $"'{key}'"))}";
        return new KeyNotFoundException(
            $"The context has no value '{name}'. {present}. Call ActorsContext.Set before the work is started, or use TryGetValue.");
    }

    private sealed class Scope(object? before) : IDisposable
    {
        public void Dispose() => Store(before);
    }

    /// <summary>Writes the names as they are, whichever naming policy the options have.</summary>
    private sealed class Converter : JsonConverter<ActorsContext>
    {
        public override ActorsContext Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            try
            {
                return Of(JsonSerializer.Deserialize(ref reader, ContextJson.Default.DictionaryStringString));
            }
            catch (ArgumentException invalid)
            {
                throw new JsonException(invalid.Message, invalid);
            }
        }

        public override void Write(Utf8JsonWriter writer, ActorsContext value, JsonSerializerOptions options)
            => JsonSerializer.Serialize(writer, value._values, ContextJson.Default.ImmutableSortedDictionaryStringString);
    }
}

[JsonSerializable(typeof(Dictionary<string, string>))]
[JsonSerializable(typeof(ImmutableSortedDictionary<string, string>))]
internal sealed partial class ContextJson : JsonSerializerContext;
