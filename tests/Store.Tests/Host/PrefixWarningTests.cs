using Microsoft.Extensions.Logging;

namespace Keelson.Store.Tests.Host;

/// <summary>Text that ends with a slash is one key, and whoever may have meant a prefix is told.</summary>
internal sealed class PrefixWarningTests
{
    private static readonly Action<KeyValueStore>[] Mistakes =
    [
        static store => store.Range(new RangeQuery { Keys = "jobs/" }),
        static store => store.Delete("jobs/"),
        static store => store.Transact(new Transaction
        {
            Otherwise = [Operation.Nested(new Transaction { Then = [Operation.Delete("jobs/")] })],
        }),
    ];

    [Test]
    public void Text_InThePlaceOfAPrefix_IsOneKeyAndWarnsOnce([Range(0, 2)] int mistake)
    {
        using var log = new Warnings();
        using var store = KeyValueStore.OpenInMemory(new StoreOptions { LoggerFactory = log });
        store.Put("jobs/1", "a");
        Mistakes[mistake](store);
        Mistakes[mistake](store);
        Assert.That(log.Lines, Has.One.Items.And.All.Contains("KeyRange.Prefix(\"jobs/\")"));
        Assert.That(store.Get("jobs/1"), Is.Not.Null);
    }

    [Test]
    public async Task Key_ThatIsMeantOrExists_GetsNoWarning()
    {
        using var log = new Warnings();
        await using var store = KeyValueStore.OpenInMemory(new StoreOptions { LoggerFactory = log });
        store.Range(KeyRange.Single("jobs/"));
        await store.DeleteAsync("jobs");
        await store.GetCollection<int>("visits/").DeleteAsync("/about/");
        await store.PutAsync("jobs/", "folder");
        Assert.That(store.Range(new RangeQuery { Keys = "jobs/" }).Count, Is.EqualTo(1));
        Assert.That(log.Lines, Is.Empty);
        Assert.That((KeyRange)"jobs/", Is.EqualTo(KeyRange.Single("jobs/")));
    }

    private sealed class Warnings : ILoggerFactory, ILogger
    {
        public List<string> Lines { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => Lines.Add(formatter(state, exception));

        public void Dispose() => Lines.Clear();
    }
}
