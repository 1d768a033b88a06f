using Actors.Clustering;
using Actors.Hosting;
using Actors.Storage.Postgres;
using Npgsql;

namespace Actors.Tests.Input;

public sealed class ConnectionAddressTests
{
    /// <summary>Every piece of a password in these tests contains this.</summary>
    private const string Mark = "qz";

    private static readonly string[] Separators = ["@", ":", "/", "?", "#", "&", "=", ";", ",", " ", "'", "\"", "\\", "%", "+", "[", "ü"];

    [Theory]
    [InlineData("postgres://u:p@db/app", "Host=db;Username=u;Password=p;Database=app")]
    [InlineData("\"POSTGRESQL://u@db:5433\"\r\n", "Host=db;Port=5433;Username=u")]
    [InlineData("postgres://u%40x:a%2Fb+c@d@db/M%C3%BCller", "Host=db;Username=u@x;Password=a/b+c@d;Database=Müller")]
    [InlineData("postgres://[::1]:5433/app", "Host=::1;Port=5433;Database=app")]
    [InlineData("postgres://one:5433,[::1],two/app?target_session_attrs=read-write", "Host=one:5433,[::1]:5432,two:5432;Database=app")]
    [InlineData("postgres:///app?host=/run/postgresql&port=5433", "Host=/run/postgresql;Port=5433;Database=app")]
    [InlineData("postgres://%2Frun%2Fpostgresql/app", "Host=/run/postgresql;Database=app")]
    [InlineData("postgres://db?sslmode=require&channel_binding=require", "Host=db;SslMode=Require;ChannelBinding=Require")]
    [InlineData("postgres://db?sslmode=require&sslrootcert=ca.pem", "Host=db;SslMode=VerifyCA;RootCertificate=ca.pem")]
    [InlineData("postgres://db?sslmode=verify-full&sslrootcert=system", "Host=db;SslMode=VerifyFull")]
    [InlineData("postgres://db?connect_timeout=7&options=-c%20a%3Db&Pooling=false", "Host=db;Timeout=7;Options=-c a=b;Pooling=false")]
    [InlineData("host=db port=5433 user=u password=a;b dbname=app", "Host=db;Port=5433;Username=u;Password='a;b';Database=app")]
    [InlineData(@"password = 'it\'s a' host=one,two port=1,2", "Host=one:1,two:2;Password=\"it's a\"")]
    [InlineData("Password=a b=c;Server=db", "Host=db;Password=a b=c")]
    [InlineData(@"Host=C:\sockets;User ID=u", @"Host=C:\sockets;Username=u")]
    public void An_address_of_PostgreSQL_is_read_in_each_form(string text, string expected)
    {
        var read = new NpgsqlConnectionStringBuilder(PostgresSources.ReadAddress(text));
        Assert.Equal(Options(new NpgsqlConnectionStringBuilder(expected)), Options(read));

        static IEnumerable<string> Options(NpgsqlConnectionStringBuilder address)
            => address.Keys.Select(key => $"{key}={address[key]}").Order();
    }

    [Theory]
    [InlineData("postgres://u:qz@db?sslmod=require", "'sslmod' is unknown")]
    [InlineData("postgres://u:qz@db?sslmode=maybe", "'sslmode' has an invalid value")]
    [InlineData("postgres://u:qz@db?target_session_attrs=standby", "primary")]
    [InlineData("postgres://u:qz/qz@db", "Percent-encode")]
    [InlineData("postgres://u:qz%qz@db", "Percent-encode")]
    [InlineData("postgres://u:qz", "port")]
    [InlineData("postgres://u:qz@/app", "no host")]
    [InlineData("mysql://u:qz@db", "postgres://")]
    [InlineData("psql 'postgres://u:qz@db?sslmode=require'", "name=value")]
    [InlineData("Host=postgres://u:qz@db", "host")]
    [InlineData("Host=db,Password=qz", "separator")]
    [InlineData("Host=db;Username=u Password=qz", "separator")]
    [InlineData("Host=db;Password=qz;qz=qz", "Option 3 is unknown")]
    [InlineData("Host=db;Password qz=qz", "Option 2 is unknown")]
    [InlineData("host=db password=qz qz", "single quotes")]
    public void An_invalid_address_of_PostgreSQL_is_refused_with_the_cause(string text, string cause)
    {
        var refusal = Assert.Throws<ActorsSetupException>(() => PostgresSources.ReadAddress(text));
        Assert.Contains(cause, refusal.Message.Split("Use a URL")[0], StringComparison.Ordinal);
        Assert.DoesNotContain(Mark, refusal.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("redis://cache", "cache:6379")]
    [InlineData("redis://default:secret@cache:6380/2", "cache:6380,user=default,password=secret,defaultDatabase=2")]
    [InlineData("rediss://:secret@[::1]", "[::1]:6379,password=secret,ssl=true")]
    [InlineData("redis://secret@one,two:1/?connectTimeout=700", "one:6379,two:1,password=secret,connectTimeout=700")]
    [InlineData("password=secret,cache", "cache,password=secret")]
    public void An_address_of_Redis_is_read_in_each_form(string text, string expected)
        => Assert.Equal(StackExchange.Redis.ConfigurationOptions.Parse(expected).ToString(), RedisAddress.Read(text).ToString());

    [Theory]
    [InlineData("redis://u:qz@cache?ssl_cert_reqs=none", "'ssl_cert_reqs'")]
    [InlineData("redis://u:qz@cache/first", "number of a database")]
    [InlineData("http://u:qz@cache", "redis://")]
    [InlineData("u:qz@cache:6379", "host")]
    [InlineData("cache:6379;password=qz", "Option 1")]
    [InlineData("cache,pasword=qz", "'pasword'")]
    public void An_invalid_address_of_Redis_is_refused_with_the_cause(string text, string cause)
    {
        var refusal = Assert.Throws<FormatException>(() => RedisAddress.Read(text));
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Mark, refusal.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Any_password_that_is_encoded_is_read_back()
    {
        foreach (var password in Passwords(seed: 1))
        {
            var quoted = password.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("'", @"\'", StringComparison.Ordinal);
            string[] forms = [$"postgres://u:{Uri.EscapeDataString(password)}@db/app", $"host=db password='{quoted}'"];
            Assert.All(
                forms, form => Assert.Equal(password, new NpgsqlConnectionStringBuilder(PostgresSources.ReadAddress(form)).Password));
            Assert.Equal(password, RedisAddress.Read($"redis://u:{Uri.EscapeDataString(password)}@cache").Password);
        }
    }

    [Theory]
    [InlineData("postgres://u:{0}@db/app?sslmode=require")]
    [InlineData("postgres://db/app?password={0}")]
    [InlineData("host=db password={0} dbname=app")]
    [InlineData("Host=db;Password={0};Database=app")]
    [InlineData("Password={0};Host=db")]
    [InlineData("Host=db Password={0};Database=app")]
    [InlineData("u:{0}@db/app")]
    [InlineData("{0}")]
    public void No_piece_of_a_password_of_PostgreSQL_is_shown(string form) => AssertHidden<ActorsSetupException>(form, text =>
    {
        var address = new NpgsqlConnectionStringBuilder(PostgresSources.ReadAddress(text));
        return $"{address.Host} {address.Database} {address.Username}";
    });

    [Theory]
    [InlineData("redis://default:{0}@cache:6379/0")]
    [InlineData("rediss://{0}@cache")]
    [InlineData("redis://cache?password={0}")]
    [InlineData("cache:6379,password={0},ssl=true")]
    [InlineData("password={0},cache:6379")]
    [InlineData("cache:6379 password={0}")]
    public void No_piece_of_a_password_of_Redis_is_shown(string form) => AssertHidden<FormatException>(form, text =>
    {
        RedisAddress.Read(text);
        return RedisAddress.Place(text);
    });

    [Fact]
    public void Any_text_is_read_or_refused()
    {
        string[] pieces =
        [
            .. Separators, "postgres://", "redis://", "host=", "port=", "ssl=", "db", "1", "99999999999", "%00", "%FF", "\0", "[::1]", "!",
        ];
        foreach (var text in RandomText.From(pieces, seed: 3, count: 5000))
        {
            Assert.True(Record.Exception(() => PostgresSources.ReadAddress(text)) is null or ActorsSetupException, text);
            Assert.True(Record.Exception(() => RedisAddress.Read(text)) is null or FormatException, text);
        }
    }

    /// <summary>Puts passwords into an address without encoding them.</summary>
    /// <param name="form">The address.</param>
    /// <param name="show">Reads it, and returns the parts that messages show.</param>
    private static void AssertHidden<TRefusal>(string form, Func<string, string> show)
        where TRefusal : Exception
    {
        foreach (var text in Passwords(seed: 2).Select(password => form.Replace("{0}", password, StringComparison.Ordinal)))
        {
            var shown = "";
            if (Record.Exception(() => shown = show(text)) is { } refusal)
            {
                shown = $"{Assert.IsType<TRefusal>(refusal).Message} {refusal.InnerException?.Message}";
            }

            Assert.False(shown.Contains(Mark, StringComparison.OrdinalIgnoreCase), $"{text} shows {shown}");
        }
    }

    private static IEnumerable<string> Passwords(int seed)
        => RandomText.From([.. Separators, .. Enumerable.Repeat(Mark, 10)], seed, count: 1000).Select(rest => Mark + rest);
}
