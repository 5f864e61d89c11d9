// A web application whose sessions and cookies survive restarts: all its state is in an embedded store.
using Keelson.Extensions;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddKeelsonStore(); // Its options are in the section Keelson of the configuration.
builder.Services.AddDistributedKeelsonCache(); // Sessions are in there.
builder.Services.AddSession(options => options.IdleTimeout = TimeSpan.FromHours(1));
builder.Services.AddDataProtection().PersistKeysToKeelsonStore(); // They sign the session's cookie.
builder.Services.AddHealthChecks().AddKeelsonStoreCheck();

var app = builder.Build();
app.UseSession();
app.MapHealthChecks("/health");
app.MapGet("/", (HttpContext context) =>
{
    int visits = (context.Session.GetInt32("visits") ?? 0) + 1;
    context.Session.SetInt32("visits", visits);
    return $"visit {visits}";
});
app.Run();
