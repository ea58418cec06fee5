namespace Coordination.Processes;

/// <summary>Where the product's program is: as built, or the one that COORDINATOR_EXECUTABLE names.</summary>
public static class CoordinatorExecutable
{
    /// <summary>Returns the path of the program.</summary>
    public static string Find() => BuiltProgram.FindNamed("COORDINATOR_EXECUTABLE") ?? FindOrdinary();

    /// <summary>Returns the path of a build with the silo: as built, or the one that JIT_COORDINATOR_EXECUTABLE names.</summary>
    public static string FindOrdinary() =>
        BuiltProgram.FindNamed("JIT_COORDINATOR_EXECUTABLE") ?? BuiltProgram.Find("Coordination.Server", "coordinator");
}
