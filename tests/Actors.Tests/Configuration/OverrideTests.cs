using System.Text;
using Actors.Tests.Support;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Microsoft.FeatureManagement;

namespace Actors.Tests.Configuration;

/// <summary>What a document does to the settings of the sources before it. JSON is written with ' for ".</summary>
public sealed class OverrideTests(SettingsNode node) : IClassFixture<SettingsNode>, IAsyncDisposable
{
    private const string Servers = "{'Pool':{'Servers':[{'Host':'a','Port':1,'Tags':['x']},{'Host':'b'}],'Admins':['ada','bob']}}";
    private const string OneServer = "{'Pool':{'Servers':[{'Host':'c'}],'Admins':[]}}";
    private const string Filtered = "'conditions':{'client_filters':[{'name':'Percentage','parameters':{'Value':0}}]}";

    private static readonly (string File, string Document, string Result)[] Cases =
    [
        ("['ada','bob','eve']", "['ada']", "['ada']"),
        ("['ada']", "['bob','eve']", "['bob','eve']"),
        ("['ada','bob']", "[]", "[]"),
        ("[{'a':1,'b':2},{'a':3}]", "[{'b':4}]", "[{'b':4}]"),
        ("[[1,2],[3]]", "[[4]]", "[[4]]"),
        ("[{'a':1},2]", "[{},{'b':3}]", "[{},{'b':3}]"),
        ("{'a':1}", "['b']", "['b']"),
        ("'ada,bob'", "['eve']", "['eve']"),
        ("{'a':{'b':1}}", "false", "false"),
        ("{'a':{'b':1}}", "null", "null"),
        ("['ada']", "'bob'", "'bob'"),
        ("true", "{'a':1}", "{'a':1}"),
        ("{'a':true,'c':[1,2]}", "{'a:b':1,'c':[3]}", "{'a':{'b':1},'c':[3]}"),
        ("{'a':1,'b':{'c':2,'d':3}}", "{'b':{'c':4}}", "{'a':1,'b':{'c':4,'d':3}}"),
        ("{'a':1}", "{}", "{'a':1}"),
        ("['ada','bob']", "{'1':'eve'}", "['ada','eve']"),
        ("{'list':[1,2],'lists':[3,4],'l':5}", "{'LIST':[6]}", "{'list':[6],'lists':[3,4],'l':5}"),
        ("{'Match':{'Hosts':['a','b'],'Headers':[{'Name':'X','Values':['1','2'],'Mode':'Contains'}]}}",
            "{'Match':{'Headers':[{'Name':'Y','Values':['3']}]}}",
            "{'Match':{'Hosts':['a','b'],'Headers':[{'Name':'Y','Values':['3']}]}}"),
    ];

    private readonly string _document = $"settings-{Guid.NewGuid():N}";
    private readonly TempFolder _folder = new();
    private IHost? _host;
    private ConfigurationManager _settings = null!;

    public async ValueTask DisposeAsync()
    {
        if (_host is not null) await _host.StopAsync();
        _host?.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Only_objects_merge_and_a_removed_member_uncovers_the_earlier_value()
    {
        var file = Join(row => row.File);
        await StartAsync(file, Join(row => row.Document));

        AssertSettings(Join(row => row.Result), _settings, file);
        AssertSettings(Join(row => row.Result), new ConfigurationBuilder().AddConfiguration(_settings).Build(), file);
        AssertSettings(Join(row => row.Result), CopyOfSources(), file);

        await PutAsync(_document, "{'Done':1}");
        await Eventually.HoldsAsync(() => _settings["Done"] is not null);
        AssertSettings(file, _settings, Join(row => row.Document));
    }

    [Fact]
    public async Task An_element_has_the_defaults_of_its_class_for_the_members_that_it_lacks()
    {
        await StartAsync(Servers, "{}", builder => builder.Services.Configure<Pool>(builder.Configuration.GetSection("Pool")));
        var pool = _host!.Services.GetRequiredService<IOptionsMonitor<Pool>>();
        Assert.Equal("a:1:x b:80: / ada bob", pool.CurrentValue.ToString());

        await PutAsync(_document, OneServer);
        await Eventually.HoldsAsync(() => pool.CurrentValue.Servers.Count == 1);
        Assert.Equal("c:80: / ", pool.CurrentValue.ToString());

        // This builds all providers again.
        _settings.Sources.Insert(0, new MemoryConfigurationSource());
        Assert.Equal("c:80: / ", _settings.GetSection("Pool").Get<Pool>()!.ToString());
    }

    [Fact]
    public async Task Later_sources_and_later_documents_override_a_document()
    {
        await PutAsync($"{_document}-2", "{'Servers':[{'Tags':['y']}]}");
        await StartAsync(Servers, "{'Pool':{'Servers':[{'Host':'c'},{'Host':'d'}],'Admins':['eve']}}", builder =>
        {
            builder.AddActorsConfiguration($"{_document}-2", section: "Pool");
            builder.Configuration.AddInMemoryCollection([new("Pool:Admins:1", "sam")]);
        });

        Assert.Equal(":80:y / eve sam", _settings.GetSection("Pool").Get<Pool>()!.ToString());

        await PutAsync($"{_document}-2", "{}");
        await Eventually.HoldsAsync(() => _settings["Pool:Servers:1:Host"] == "d");
        Assert.Equal("c:80: d:80: / eve sam", _settings.GetSection("Pool").Get<Pool>()!.ToString());
    }

    [Fact]
    public async Task The_work_of_a_read_does_not_double_with_each_document()
    {
        var first = new CountingProvider();
        await StartAsync("{}", "{'Map':{'A':1}}", builder =>
        {
            builder.Configuration.Sources.Insert(0, first);
            for (var count = 0; count < 10; count++) builder.AddActorsConfiguration(_document);
        });

        first.Reads = 0;

        Assert.Null(_settings["Map"]);
        Assert.InRange(first.Reads, 1, 100);
    }

    [Fact]
    public async Task A_flag_that_a_source_gains_without_a_signal_is_there_after_a_reload()
    {
        var first = new CountingProvider();
        await StartAsync("{}", "{'feature_management':{'feature_flags':[{'id':'New','enabled':true}]}}", builder =>
        {
            // In the place of the file, which would signal a change.
            builder.Configuration.Sources[^2] = first;
            builder.Services.AddFeatureManagement();
        });
        first.Set("feature_management:feature_flags:0:id", "Earlier");
        first.Set("feature_management:feature_flags:0:enabled", "true");

        ((IConfigurationRoot)_settings).Reload();

        Assert.Equal("Earlier New", await EnabledAsync());
    }

    [Fact]
    public async Task A_flag_with_filters_can_be_turned_off_and_a_plain_flag_can_get_filters()
    {
        await StartAsync(
            "{'FeatureManagement':{'Off':{'EnabledFor':[{'Name':'AlwaysOn'}]},'Filtered':true,'Kept':true}}",
            "{'FeatureManagement':{'Off':false,'Filtered':{'EnabledFor':[{'Name':'Percentage','Parameters':{'Value':0}}]}}}",
            builder => builder.Services.AddFeatureManagement());

        Assert.Equal("Kept", await EnabledAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Microsofts_flags_are_replaced_by_their_id_also_after_the_file_has_changed(bool hasCustomMerging)
    {
        await StartAsync(
            Flags("{'id':'Search','enabled':true}", $"{{'id':'Checkout','enabled':false,{Filtered}}}", "{'id':'Old','enabled':true}"),
            Flags("{'id':'checkout','enabled':true}", "{'id':'New','enabled':true}", "{'id':'Old'}"),
            builder => builder.Services
                .Configure<ConfigurationFeatureDefinitionProviderOptions>(
                    options => options.CustomConfigurationMergingEnabled = hasCustomMerging)
                .AddFeatureManagement());
        Assert.Equal("checkout New Search", await EnabledAsync(), ignoreCase: true);

        WriteFile(Flags($"{{'id':'Checkout',{Filtered}}}", "{'id':'A','enabled':true}", "{'id':'B','enabled':true}", "{'id':'C'}"));
        Assert.Null(_settings["feature_management:feature_flags:1:conditions:client_filters:0:name"]);
        ((IConfigurationRoot)_settings).Reload();
        Assert.Equal("A B checkout New", await EnabledAsync(), ignoreCase: true);

        await PutAsync(_document, Flags());
        await Eventually.ReadAsync(EnabledAsync, enabled => enabled == "A B");
    }

    private static string Flags(params string[] flags) => $"{{'feature_management':{{'feature_flags':[{string.Join(',', flags)}]}}}}";

    private static string Join(Func<(string File, string Document, string Result), string> column)
        => $"{{'Cases':{{{string.Join(',', Cases.Select((row, index) => $"'{index}':{column(row)}"))}}}}}";

    private static IConfigurationSection Read(string json) => new ConfigurationBuilder()
        .AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json.Replace('\'', '"')))).Build().GetSection("Cases");

    /// <summary>Compares what <c>GetChildren</c> finds, and what the indexer returns for the keys of the overridden settings.</summary>
    private static void AssertSettings(string expected, IConfiguration actual, string overridden)
    {
        static string Show(IConfiguration settings, IEnumerable<KeyValuePair<string, string?>> keys)
            => string.Join('\n', keys.Select(pair => $"{pair.Key.ToUpperInvariant()}={settings[pair.Key]}").Order());

        var wanted = new ConfigurationBuilder().AddInMemoryCollection(Read(expected).AsEnumerable()).Build();
        Assert.Equal(Show(wanted, wanted.AsEnumerable()), Show(actual, actual.GetSection("Cases").AsEnumerable()));
        Assert.Equal(Show(wanted, Read(overridden).AsEnumerable()), Show(actual, Read(overridden).AsEnumerable()));
    }

    private IConfigurationRoot CopyOfSources()
    {
        var builder = new ConfigurationBuilder();
        foreach (var source in _settings.Sources) builder.Add(source);
        return builder.Build();
    }

    private async Task<string> EnabledAsync()
    {
        var features = _host!.Services.GetRequiredService<IFeatureManager>();
        var enabled = new SortedSet<string>(StringComparer.OrdinalIgnoreCase);
        await foreach (var name in features.GetFeatureNamesAsync())
        {
            if (await features.IsEnabledAsync(name)) enabled.Add(name);
        }

        return string.Join(' ', enabled);
    }

    private Task PutAsync(string document, string json) => node.PutAsync(document, json.Replace('\'', '"'));

    private void WriteFile(string json) => File.WriteAllText(_folder.Combine("appsettings.json"), json.Replace('\'', '"'));

    /// <summary>The host borrows the node's client, which saves a connection for each test.</summary>
    private async Task StartAsync(string file, string document, Action<HostApplicationBuilder>? configure = null)
    {
        WriteFile(file);
        await PutAsync(_document, document);
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddSingleton(node.Orleans).AddSingleton<IGrainFactory>(node.Orleans);
        _settings = builder.Configuration;
        _settings.AddJsonFile(_folder.Combine("appsettings.json"));
        builder.AddActorsConfiguration(_document);
        configure?.Invoke(builder);
        _host = builder.Build();
        await _host.StartAsync();
    }

    private sealed class CountingProvider : ConfigurationProvider, IConfigurationSource
    {
        internal int Reads { get; set; }

        public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

        public override bool TryGet(string key, out string? value)
        {
            Reads++;
            return base.TryGet(key, out value);
        }
    }

    public sealed class Pool
    {
        public IList<Server> Servers { get; } = [];

        public IList<string> Admins { get; } = [];

        public override string ToString() => $"{string.Join(' ', Servers)} / {string.Join(' ', Admins)}";
    }

    public sealed class Server
    {
        public string Host { get; set; } = "";

        public int Port { get; set; } = 80;

        public IList<string> Tags { get; } = [];

        public override string ToString() => $"{Host}:{Port}:{string.Join(',', Tags)}";
    }
}
